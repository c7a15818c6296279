namespace KafkaCompatBroker.Storage.Files;

/// <summary>
/// What an I/O exception of the runtime means for a log directory. Its HResult is errno on Unix, and a Win32 error number with
/// <see cref="Win32"/> added on Windows.
/// </summary>
internal static class FileErrors
{
    private const int Win32 = unchecked((int)0x80070000);
    private const int NoEntry = 2;

    // ENOSPC, EDQUOT; ERROR_HANDLE_DISK_FULL, ERROR_DISK_FULL, ERROR_DISK_QUOTA_EXCEEDED.
    private static readonly int[] DiskFull = [28, OperatingSystem.IsLinux() ? 122 : 69, Win32 | 39, Win32 | 112, Win32 | 1295];

    // ENOMEM, ENFILE, EMFILE; ERROR_TOO_MANY_OPEN_FILES.
    private static readonly int[] Shortage = [12, 23, 24, Win32 | 4];

    // EIO, and what file systems with checksums return on Linux: EBADMSG and EUCLEAN.
    private static readonly int[] UnixDeviceErrors = OperatingSystem.IsLinux() ? [5, 74, 117] : [5];

    // ERROR_CRC, _SECTOR_NOT_FOUND, _READ_FAULT, _DATA_CHECKSUM_ERROR, _DEVICE_HARDWARE_ERROR, _IO_DEVICE, _FILE_CORRUPT.
    private static readonly int[] WindowsDeviceErrors =
        [Win32 | 23, Win32 | 27, Win32 | 30, Win32 | 323, Win32 | 483, Win32 | 1117, Win32 | 1392];

    // ERROR_ACCESS_DENIED, _SHARING_VIOLATION, _LOCK_VIOLATION, _DIR_NOT_EMPTY, _DELETE_PENDING, _USER_MAPPED_FILE.
    // Linux gets them from a drive of Windows as EACCES, EBUSY and ENOTEMPTY.
    private static readonly int[] InUse = [Win32 | 5, Win32 | 32, Win32 | 33, Win32 | 145, Win32 | 303, Win32 | 1224, 13, 16, 39];

    // EBUSY, ENOTEMPTY.
    private static readonly int[] Busy = [16, OperatingSystem.IsLinux() ? 39 : 66];

    // ENOSYS, ENOTSUP.
    private static readonly int[] Unsupported = OperatingSystem.IsLinux() ? [38, 95] : [78, 45];

    public static bool IsDiskFull(Exception exception) => exception is DiskFullException || IsAnyOf(exception, DiskFull);

    /// <summary>Descriptors or memory have run out, those of the process or of the machine.</summary>
    public static bool IsShortage(Exception exception) => IsAnyOf(exception, Shortage);

    /// <summary>The device cannot read the bytes.</summary>
    public static bool IsDeviceError(Exception exception) =>
        IsAnyOf(exception, UnixDeviceErrors) || IsAnyOf(exception, WindowsDeviceErrors);

    /// <summary>Windows refused a call because of an open handle. It reports a missing permission in the same way.</summary>
    public static bool IsInUse(StorageException failure) => failure.InnerException is { } cause && InUse.Contains(cause.HResult);

    /// <summary>A directory cannot be removed yet, because a file that was deleted from it is still open.</summary>
    public static bool IsBusy(StorageException failure) => failure.InnerException is { } cause && IsAnyOf(cause, Busy);

    /// <summary>The mode or the times of a file cannot be set, because it has another owner or its file system has none.</summary>
    public static bool IsAttributeRefusal(Exception exception) =>
        exception is UnauthorizedAccessException || IsAnyOf(exception, Unsupported);

    /// <summary>The file or directory could not be opened, because it has been renamed or deleted.</summary>
    public static bool IsMissing(Exception exception) =>
        exception.GetBaseException() is FileNotFoundException or DirectoryNotFoundException or IOException { HResult: NoEntry };

    public static bool IsFileFailure(Exception exception) => exception is IOException or UnauthorizedAccessException;

    private static bool IsAnyOf(Exception exception, int[] numbers) => exception is IOException && numbers.Contains(exception.HResult);
}
