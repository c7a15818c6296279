using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Simulation.Logs;

/// <summary>How a call to a disk fails.</summary>
public enum CallFailure
{
    /// <summary>One call finds no space.</summary>
    NoSpaceOnce,

    /// <summary>This call and all later ones find no space, until the disk is healed.</summary>
    NoSpaceFromThenOn,

    /// <summary>One call ends with an input/output error.</summary>
    DeviceErrorOnce,
}

/// <summary>What a call does to a disk.</summary>
internal enum DiskCall
{
    /// <summary>Creates a file or makes one longer.</summary>
    Allocate,

    /// <summary>Renames or deletes: a directory may have to grow for it, and copy-on-write file systems need space for either.</summary>
    ChangeName,

    /// <summary>Overwrites, truncates or syncs; these fail only with a device error.</summary>
    Other,

    /// <summary>Reads, which also fail only with a device error.</summary>
    Read,
}

/// <summary>Makes one chosen call to a disk fail.</summary>
internal sealed class CallFailures(string root)
{
    private CallFailure _failure;
    private DiskCall? _spared;
    private int _callsLeft;
    private bool _isLasting;
    private bool _isSuspended;

    /// <summary>The last call that failed since the disk was healed; null when none did.</summary>
    public (DiskCall Call, string Path)? Failed { get; private set; }

    /// <summary>Whether a call has ended with an input/output error since the disk was healed.</summary>
    public bool HasDeviceFailed { get; private set; }

    /// <summary>Counts only the calls that can fail in that way.</summary>
    public void FailIn(int calls, CallFailure failure, DiskCall? spared = null) =>
        (_callsLeft, _failure, _spared) = (calls, failure, spared);

    public void Heal() => (_callsLeft, _isLasting, Failed, HasDeviceFailed) = (0, false, null, false);

    /// <summary>Does work whose calls neither fail nor count.</summary>
    public void Suspended(Action work)
    {
        (bool wasSuspended, _isSuspended) = (_isSuspended, true);
        work();
        _isSuspended = wasSuspended;
    }

    /// <summary>Called before every call.</summary>
    public void Before(DiskCall call, string path)
    {
        if (_isSuspended || call == _spared || (call is DiskCall.Other or DiskCall.Read && _failure != CallFailure.DeviceErrorOnce)) return;
        if (_isLasting ? call != DiskCall.Allocate : _callsLeft == 0 || --_callsLeft > 0) return;
        if (!_isLasting) Failed = (call, path);
        _isLasting = _failure == CallFailure.NoSpaceFromThenOn;
        HasDeviceFailed |= _failure == CallFailure.DeviceErrorOnce;
        throw _failure == CallFailure.DeviceErrorOnce
            ? new StorageException(root, path, new IOException("Input/output error")) : new DiskFullException(path);
    }
}
