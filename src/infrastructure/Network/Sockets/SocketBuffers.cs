using System.Globalization;
using System.Net.Sockets;
using KafkaCompatBroker.Memory;

namespace KafkaCompatBroker.Network.Sockets;

/// <summary>
/// Limits what accepted sockets hold in the Linux kernel, which cgroup v2 counts against the memory limit. Kafka's fixed sizes would do
/// that too, but they hold a distant client to a few MB/s. So only data that is not in flight is limited, and as many receive buffers
/// may grow as fit. Thread-safe.
/// </summary>
/// <param name="growingMax">How many receive buffers the kernel may enlarge.</param>
internal sealed class SocketBuffers(int growingMax)
{
    /// <summary>What may wait in a socket beyond the peer's window.</summary>
    public const int UnsentBytesMax = 128 * 1024;

    /// <summary>The kernel enlarges only the buffer of a connection that receives in bulk, as one with a read of this size does.</summary>
    public const int BulkBytes = 32 * 1024;

    // Kafka's default for socket.receive.buffer.bytes.
    private const int FixedBytes = 102_400;
    private const int TcpNotSentLowWatermark = 25;
    private const long UsualLargestBytes = 6 * 1024 * 1024;

    private int _growing;

    /// <summary>How many buffers of the largest size that tcp_rmem allows fit into the memory plan.</summary>
    public static int FittingCount { get; } = (int)Math.Min(MemoryPlan.OfProcess.SocketBytes / ReadLargestBytes(), int.MaxValue);

    public static void LimitUnsent(Socket socket)
    {
        if (!OperatingSystem.IsLinux()) return;
        try
        {
            socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, TcpNotSentLowWatermark, BitConverter.GetBytes(UnsentBytesMax));
        }
        catch (SocketException)
        {
            // A sandbox does not support the option.
        }
    }

    /// <summary>Lets the receive buffer of a socket grow until <see cref="Release"/>, or else gives it a fixed size.</summary>
    public bool TryLetGrow(Socket socket)
    {
        if (Interlocked.Increment(ref _growing) <= growingMax) return true;
        Release();
        try
        {
            socket.ReceiveBufferSize = FixedBytes;
        }
        catch (SocketException)
        {
            // The next receive finds that the connection has ended.
        }

        return false;
    }

    public void Release() => Interlocked.Decrement(ref _growing);

    private static long ReadLargestBytes()
    {
        try
        {
            return OperatingSystem.IsLinux() && File.ReadAllText("/proc/sys/net/ipv4/tcp_rmem").Trim().Split() is [.., var largest]
                && long.TryParse(largest, CultureInfo.InvariantCulture, out long bytes) && bytes > 0 ? bytes : UsualLargestBytes;
        }
        catch (Exception cause) when (cause is IOException or UnauthorizedAccessException)
        {
            return UsualLargestBytes;
        }
    }
}
