using System.Net.Sockets;
using KafkaCompatBroker.Protocol.Records;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.LoadGenerator.Limit;

/// <summary>
/// The least that a broker must do, without protocol, index, locks or timers. Each loop runs until its peer has finished and returns the
/// CPU milliseconds that its thread spent after the first <paramref name="unmeasured"/> requests.
/// </summary>
internal sealed class BareLoops(int batchBytes, long unmeasured)
{
    // Below this size a copy from the buffer is cheaper than sendfile.
    private const int SendFileBytesMin = 32 * 1024;

    /// <summary>
    /// Receives a request, checksums and writes each of its batches, passes them to the followers and the consumers, and acknowledges them.
    /// </summary>
    public double Append(Socket producer, int batches, string path, Socket[] followers, Socket[] consumers)
    {
        using SafeFileHandle file = File.OpenHandle(path, FileMode.CreateNew, FileAccess.ReadWrite);
        (byte[] request, byte[] message) = (new byte[batches * batchBytes], new byte[BareSocket.ShortMessageBytes]);
        double startMs = 0;
        for (long index = 0; BareSocket.TryReceive(producer, request); index++)
        {
            long position = index * request.Length;
            for (int at = 0; at < request.Length; at += batchBytes)
            {
                ReadOnlySpan<byte> batch = request.AsSpan(at, batchBytes);
                BitConverter.TryWriteBytes(message, Crc32C.Compute(batch));
                RandomAccess.Write(file, batch, position + at);
            }

            foreach (Socket follower in followers) Send(follower, file, position, request);
            foreach (Socket follower in followers) BareSocket.TryReceive(follower, message);
            foreach (Socket consumer in consumers)
            {
                BareSocket.TryReceive(consumer, message);
                Send(consumer, file, position, request);
            }

            producer.Send(message);
            if (index + 1 == unmeasured) startMs = ProcessCpu.ThreadMs();
        }

        double cpuMs = ProcessCpu.ThreadMs() - startMs;
        foreach (Socket socket in followers.Concat(consumers).Append(producer)) socket.Shutdown(SocketShutdown.Send);
        return cpuMs;
    }

    /// <summary>Responds to each request with the next part of a file.</summary>
    public double Serve(Socket consumer, string path)
    {
        using SafeFileHandle file = File.OpenHandle(path, share: FileShare.ReadWrite);
        long parts = RandomAccess.GetLength(file) / batchBytes;
        byte[] request = new byte[BareSocket.ShortMessageBytes];
        double startMs = 0;
        for (long index = 0; BareSocket.TryReceive(consumer, request); index++)
        {
            BareSocket.SendFile(consumer, file, index % parts * batchBytes, batchBytes);
            if (index + 1 == unmeasured) startMs = ProcessCpu.ThreadMs();
        }

        return ProcessCpu.ThreadMs() - startMs;
    }

    private static void Send(Socket socket, SafeFileHandle file, long position, byte[] batches)
    {
        if (batches.Length < SendFileBytesMin) socket.Send(batches);
        else BareSocket.SendFile(socket, file, position, batches.Length);
    }
}
