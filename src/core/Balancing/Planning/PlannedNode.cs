namespace KafkaCompatBroker.Balancing.Planning;

/// <summary>A broker after the steps that have been planned so far.</summary>
internal sealed class PlannedNode(NodeLoad load, int index, int rack, int diskPercent)
{
    // A move leaves this much room below the limit, so that its target does not have to be relieved soon after.
    public const int MarginPercent = 5;

    private readonly double _roomBytes = load.Disk is { } disk
        ? (disk.TotalBytes * (double)(diskPercent - MarginPercent) / 100) - disk.OtherBytes : double.MaxValue;

    public int Id { get; } = load.Id;

    /// <summary>Its position in <see cref="Layout.Nodes"/>.</summary>
    public int Index => index;

    /// <summary>A number that the brokers of one rack share.</summary>
    public int Rack => rack;

    public NodeCondition Condition { get; } = load.Condition;

    public NodeDisk? Disk { get; } = load.Disk;

    public bool IsUp => Condition == NodeCondition.Up;

    public bool IsEvacuated => Condition is NodeCondition.Lost or NodeCondition.Draining;

    public int Replicas { get; set; }

    /// <summary>The partitions whose preferred leader it is.</summary>
    public int Leaders { get; set; }

    public long Bytes { get; set; }

    /// <summary>Includes the replicas that leave: steps run in parallel, so their space cannot be counted on.</summary>
    public long PeakBytes { get; set; }

    /// <summary>How far the disk is above the limit; zero or less when it is not.</summary>
    public double ExcessBytes =>
        Disk is { } disk ? Bytes + disk.OtherBytes - disk.DeletedBytes - (disk.TotalBytes * (double)diskPercent / 100) : 0;

    public bool HasRoomFor(long bytes) => PeakBytes + bytes <= _roomBytes;

    /// <summary>Why it has no room for so many bytes; null if it has.</summary>
    public DiskShortage? ShortageFor(long bytes) => HasRoomFor(bytes) || Disk is not { TotalBytes: > 0 } disk ? null
        : new(Id, (int)Math.Ceiling(100.0 * (PeakBytes + bytes + disk.OtherBytes) / disk.TotalBytes), diskPercent - MarginPercent);
}
