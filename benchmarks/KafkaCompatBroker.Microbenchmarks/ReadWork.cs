using System.Buffers;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Microbenchmarks;

/// <summary>
/// What the broker does with a log on each of the <see cref="ReadPaths"/>. Every method returns how much it did: operations, or megabytes.
/// A thread of this process receives what is sent, so its CPU time is part of those rows.
/// </summary>
internal sealed partial class ReadWork : IDisposable
{
    public const long FirstTimestampMs = 1_700_000_000_000;
    private const int TlsRecordBytes = 16 * 1024;

    private readonly Socket _sender = new(SocketType.Stream, ProtocolType.Tcp);
    private readonly AesGcm _cipher = new(new byte[32], 16);
    private readonly byte[] _read = new byte[512 * 1024];
    private readonly byte[] _encrypted = new byte[TlsRecordBytes];

    public ReadWork()
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        _sender.Connect(listener.LocalEndpoint);
        Socket receiver = listener.AcceptSocket();
        new Thread(() => Drain(receiver)) { IsBackground = true }.Start();
    }

    public static void Verify(PartitionLog log) =>
        ForEachResponse(log, 4 * 1024 * 1024, static _ => { }, isToSend: true, onlyCached: false);

    public static double SearchOffsets(PartitionLog log)
    {
        const int Count = 20_000;
        for (long done = 0; done < Count; done++)
        {
            long offset = done * 4 % log.ActiveSegmentBaseOffset;
            _ = log.Read(offset, bytesMax: 0, long.MaxValue, atLeastOneBatch: false, isToSend: true, onlyCached: true);
        }

        return Count;
    }

    /// <summary>The reads of a search by time or for a producer's batch, which verifies the batch that it finds.</summary>
    public static double CheckRandomly(ISegmentFile file, int batchBytes)
    {
        const int Count = 500;
        Random random = new(1);
        byte[] buffer = new byte[batchBytes];
        for (int done = 0; done < Count; done++) Check(file, random.Next(file.FileLength - batchBytes), buffer);
        return Count;
    }

    /// <summary>The reads of a recovery, and of the check before old records are served.</summary>
    public static double CheckInOrder(ISegmentFile file)
    {
        const int Passes = 4;
        byte[] buffer = new byte[1024 * 1024];
        int pieces = file.FileLength / buffer.Length;
        for (int done = 0; done < Passes * pieces; done++) Check(file, done % pieces * buffer.Length, buffer);
        return Passes * pieces * buffer.Length / 1e6;
    }

    /// <summary>Small responses are copied into a connection's buffer, to leave together with their headers.</summary>
    public static double CopyResponses(PartitionLog log, int bytesMax)
    {
        const int Count = 10_000;
        byte[] staging = new byte[bytesMax];
        for (long done = 0; done < Count; done++)
        {
            long offset = done * (bytesMax / 1024) % log.LogEndOffset;
            LogSlice slice = Read(log, offset, bytesMax, isToSend: false, onlyCached: true);
            using (slice.Lease) slice.Memory.Span.CopyTo(staging);
        }

        return Count;
    }

    public double SendPlaintext(PartitionLog log, int bytesMax) => ForEachResponse(log, bytesMax, slice =>
    {
        using IMemoryOwner<byte>? mapped = slice.Mapper!(slice.Position, slice.Length);
        if (mapped is not null || slice.File is null)
        {
            _sender.Send((mapped?.Memory ?? slice.Memory).Span);
            return;
        }

        for (long position = slice.Position, end = position + slice.Length; position < end;)
        {
            nint sent = SendFile(_sender.SafeHandle, slice.File, ref position, (nuint)(end - position));
            if (sent <= 0) throw new IOException("sendfile has failed.");
        }
    });

    public double SendShared(PartitionLog log, int bytesMax) => ForEachResponse(log, bytesMax, slice =>
    {
        ReadOnlySpan<byte> rest = slice.Memory.Span;
        while (RecordBatchView.TryRead(rest, out RecordBatchView batch) == RecordBatchStatus.Ok) rest = rest[batch.SizeInBytes..];
        _sender.Send(slice.Memory.Span);
    }, isToSend: false);

    public double Encrypt(PartitionLog log, int bytesMax, int consumers) => consumers * ForEachResponse(log, bytesMax, slice =>
    {
        for (int consumer = 0; consumer < consumers; consumer++)
        {
            using IMemoryOwner<byte>? mapped = slice.Mapper!(slice.Position, slice.Length);
            if (mapped is not null || slice.File is null) Encrypt((mapped?.Memory ?? slice.Memory).Span);
            for (int done = 0; mapped is null && slice.File is not null && done < slice.Length; done += _read.Length)
            {
                Span<byte> piece = _read.AsSpan(0, Math.Min(_read.Length, slice.Length - done));
                Encrypt(piece[..RandomAccess.Read(slice.File, piece, slice.Position + done)]);
            }
        }
    }, endOffset: log.LogEndOffset / consumers);

    public void Dispose()
    {
        _sender.Dispose();
        _cipher.Dispose();
    }

    private static double ForEachResponse(
        PartitionLog log, int bytesMax, Action<LogSlice> respond, bool isToSend = true, bool onlyCached = true, long? endOffset = null)
    {
        long bytes = 0;

        // A record has a little less than 1 KiB, so every batch is in a response.
        for (long offset = 0; offset < (endOffset ?? log.LogEndOffset); offset += Math.Min(bytesMax / 1024, 1_000))
        {
            LogSlice slice = Read(log, offset, bytesMax, isToSend, onlyCached);
            using (slice.Lease) respond(slice);
            bytes += slice.Length;
        }

        return bytes / 1e6;
    }

    private static LogSlice Read(PartitionLog log, long offset, int bytesMax, bool isToSend, bool onlyCached)
    {
        LogSlice slice = log.Read(offset, bytesMax, long.MaxValue, atLeastOneBatch: true, isToSend, onlyCached);
        return slice.Status == ReadStatus.Cold ? log.Read(offset, bytesMax, long.MaxValue, atLeastOneBatch: true, isToSend) : slice;
    }

    private static void Check(ISegmentFile file, int position, byte[] buffer)
    {
        using MappedBytes? mapped = file.TryMap(position, buffer.Length, MappedContent.Records);
        _ = Crc32C.Append(0, mapped is null ? buffer.AsSpan(0, file.ReadInto(position, buffer)) : mapped.GetSpan());
    }

    private static void Drain(Socket receiver)
    {
        byte[] buffer = new byte[1024 * 1024];
        using (receiver)
        {
            while (receiver.Receive(buffer) > 0)
            {
            }
        }
    }

    private void Encrypt(ReadOnlySpan<byte> bytes)
    {
        Span<byte> tag = stackalloc byte[16];
        ReadOnlySpan<byte> nonce = stackalloc byte[12];
        for (int done = 0; done < bytes.Length; done += TlsRecordBytes)
        {
            ReadOnlySpan<byte> record = bytes.Slice(done, Math.Min(TlsRecordBytes, bytes.Length - done));
            _cipher.Encrypt(nonce, record, _encrypted.AsSpan(0, record.Length), tag);
        }
    }

    [LibraryImport("libc", EntryPoint = "sendfile")]
    private static partial nint SendFile(SafeHandle socket, SafeHandle file, ref long position, nuint length);
}
