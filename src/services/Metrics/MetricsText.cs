using System.Buffers;
using System.Globalization;
using System.IO.Compression;
using System.Text;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Http;
using KafkaCompatBroker.Memory;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Metrics;

/// <summary>
/// Writes metrics in the text format of Prometheus (0.0.4). Where the reader takes gzip a long text is compressed as it is made: that of
/// a large node is some 20 MB, and a tenth of it then.
/// </summary>
internal sealed class MetricsText(ObservationConfig config, MetricNaming naming, bool takesGzip, MemoryPlan? plan = null)
    : MetricsWriter(config, naming), IDisposable
{
    private const int PieceBytes = 64 * 1024;
    private const int NumberBytesMax = 32;

    // The allocator keeps several megabytes of what compressors have used, which a small node would feel.
    private const int PlainPiecesMax = 4;

    private readonly List<ArraySegment<byte>> _full = [];
    private readonly List<ReadOnlyMemory<byte>> _compressed = [];
    private GZipStream? _gzip;
    private byte[] _piece = ArrayPool<byte>.Shared.Rent(PieceBytes);
    private int _used;
    private string? _begun;

    public bool IsCompressed => _gzip is not null;

    /// <summary>Writes the metrics as the response to a request.</summary>
    public static async Task<HttpResponse> RespondAsync(
        HttpRequest request, ObservationConfig config, MetricNaming naming, Func<MetricsWriter, Task> write)
    {
        MetricsText text = new(config, naming, request.AcceptsGzip);
        try
        {
            await write(text).WithoutHostPool();
            return new(200, "text/plain; version=0.0.4; charset=utf-8", text.Finish(), text) { IsCompressed = text.IsCompressed };
        }
        catch (InsufficientMemoryException cause)
        {
            text.Dispose();
            return HttpResponse.Of(503, $"{cause.Message}\n");
        }
        catch
        {
            text.Dispose();
            throw;
        }
    }

    /// <summary>Ends the page and gives it, in pieces that are valid until this is disposed.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> Finish()
    {
        if (_gzip?.BaseStream is not MemoryStream compressed) return [.. _full, _piece.AsMemory(0, _used)];

        _gzip.Write(_piece, 0, _used);
        _gzip.Dispose();
        return [.. _compressed, compressed.GetBuffer().AsMemory(0, (int)compressed.Length)];
    }

    public void Dispose()
    {
        _gzip?.Dispose();
        ReturnFull();
        ArrayPool<byte>.Shared.Return(_piece);
        _piece = [];
    }

    protected override void Write(Metric metric, string part, ReadOnlySpan<(string Name, string Value)> labels, double value)
    {
        bool isForConfluent = Naming == MetricNaming.Confluent;
        string name = isForConfluent ? metric.ConfluentName : metric.Name;
        if (name != _begun) Write($"# HELP {name} {metric.Help}\n# TYPE {name} {TypeOf(name, metric.Kind)}\n");
        _begun = name;
        Write(name);
        Write(part);
        int count = 0;
        foreach ((string label, string text) in labels)
        {
            WriteLabel(isForConfluent ? label.ToLowerInvariant() : label, text, count++);
        }

        foreach ((string label, string text) in Config.Labels)
        {
            if (!Has(labels, label)) WriteLabel(label, text, count++);
        }

        Write(count > 0 ? "} "u8 : " "u8);
        WriteNumber(value);
        Write("\n"u8);
    }

    private static string TypeOf(string name, MetricKind kind) => kind switch
    {
        // Collectors would add _total to the name of a counter, and dashboards would not find it.
        MetricKind.Counter => name.EndsWith("_total", StringComparison.Ordinal) ? "counter" : "untyped",
        MetricKind.Summary => "summary",
        MetricKind.Histogram => "histogram",
        _ => "gauge",
    };

    private static bool Has(ReadOnlySpan<(string Name, string Value)> labels, string name)
    {
        foreach ((string own, _) in labels)
        {
            if (own.Equals(name, StringComparison.OrdinalIgnoreCase)) return true;
        }

        return false;
    }

    private static string Escape(string value) => value
        .Replace("\\", "\\\\", StringComparison.Ordinal)
        .Replace("\"", "\\\"", StringComparison.Ordinal)
        .Replace("\n", "\\n", StringComparison.Ordinal);

    private void WriteLabel(string name, string value, int index)
    {
        Write(index == 0 ? "{"u8 : ","u8);
        Write(name);
        Write("=\""u8);
        Write(value.AsSpan().ContainsAny('\\', '"', '\n') ? Escape(value) : value);
        Write("\""u8);
    }

    private void Write(string text)
    {
        Span<byte> room = Room(Encoding.UTF8.GetMaxByteCount(text.Length));
        _used += Encoding.UTF8.GetBytes(text, room);
    }

    private void Write(ReadOnlySpan<byte> text)
    {
        text.CopyTo(Room(text.Length));
        _used += text.Length;
    }

    // Most values are whole, and those are written several times as fast.
    private void WriteNumber(double value)
    {
        Span<byte> room = Room(NumberBytesMax);
        int written;
        if ((long)value == value)
        {
            ((long)value).TryFormat(room, out written, default, CultureInfo.InvariantCulture);
        }
        else
        {
            value.TryFormat(room, out written, default, CultureInfo.InvariantCulture);
        }

        _used += written;
    }

    private void CompressFull()
    {
        _gzip ??= new(new MemoryStream(), CompressionLevel.Fastest, leaveOpen: true);
        _full.ForEach(piece => _gzip.Write(piece));
        ReturnFull();

        // Taken out in small pieces: a buffer that doubles would leave megabytes to the rare collections of large objects.
        if (_gzip.BaseStream is MemoryStream { Length: > 0 } compressed)
        {
            _compressed.Add(compressed.ToArray());
            compressed.SetLength(0);
        }
    }

    private void ReturnFull()
    {
        _full.ForEach(static piece => ArrayPool<byte>.Shared.Return(piece.Array!));
        _full.Clear();
    }

    // A plain page of many groups is a very large item, which has no budget. Requests must still find room while it is being sent.
    private void CheckHeap(MemoryPlan heap)
    {
        if ((_full.Count + 1) % Math.Max(PlainPiecesMax + 1, heap.VeryLargeBytes / 2 / PieceBytes) != 0) return;
        if (heap.HasRoom(2 * heap.VeryLargeBytes)) return;
        throw new InsufficientMemoryException(
            "Not enough memory for the uncompressed metrics now. Accept gzip, as Prometheus does, or give the node more memory.");
    }

    private Span<byte> Room(int bytes)
    {
        if (_piece.Length - _used < bytes)
        {
            CheckHeap(plan ?? MemoryPlan.OfProcess);
            _full.Add(new(_piece, 0, _used));
            if (IsCompressed || (takesGzip && _full.Count == PlainPiecesMax)) CompressFull();
            _piece = ArrayPool<byte>.Shared.Rent(Math.Max(PieceBytes, bytes));
            _used = 0;

            // A network thread that waits for this processor should not wait for a whole time slice.
            Thread.Yield();
        }

        return _piece.AsSpan(_used);
    }
}
