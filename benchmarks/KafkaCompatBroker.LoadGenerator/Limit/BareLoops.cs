using System.Net.Sockets;
using KafkaCompatBroker.Protocol.Records;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.LoadGenerator.Limit;

/// <summary>
/// The least that a broker must do, without protocol, index, locks or timers. Each loop runs until its peer has finished and returns the
/// CPU milliseconds that its thread spent after the first <paramref name="unmeasured"/> batches.
/// </summary>
internal sealed class BareLoops(int batchBytes, long unmeasured)
{
    // Below this size a copy from the buffer is cheaper than sendfile.
    private const int SendFileBytesMin = 32 * 1024;

    /// <summary>Receives a batch, checksums and writes it, passes it to the followers and the consumers, and acknowledges it.</summary>
    public double Append(Socket producer, string path, Socket[] followers, Socket[] consumers)
    {
        using SafeFileHandle file = File.OpenHandle(path, FileMode.CreateNew, FileAccess.ReadWrite);
        (byte[] batch, byte[] message) = (new byte[batchBytes], new byte[BareSocket.ShortMessageBytes]);
        double startMs = 0;
        for (long index = 0; BareSocket.TryReceive(producer, batch); index++)
        {
            long position = index * batchBytes;
            BitConverter.TryWriteBytes(message, Crc32C.Compute(batch));
            RandomAccess.Write(file, batch, position);
            foreach (Socket follower in followers) Send(follower, file, position, batch);
            foreach (Socket follower in followers) BareSocket.TryReceive(follower, message);
            foreach (Socket consumer in consumers)
            {
                BareSocket.TryReceive(consumer, message);
                Send(consumer, file, position, batch);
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

    private static void Send(Socket socket, SafeFileHandle file, long position, byte[] batch)
    {
        if (batch.Length < SendFileBytesMin) socket.Send(batch);
        else BareSocket.SendFile(socket, file, position, batch.Length);
    }
}
