namespace KafkaCompatBroker.Schemas;

/// <summary>
/// Picks the keys that may be one of many wanted ones, without a schema, and in a time that does not grow with their number. It passes
/// too many rather than too few, because <see cref="WantedKeys"/> judges only those that it passes.
/// </summary>
public sealed class KeySieve
{
    // Each byte of a key may cost a hash of this length.
    private const int InnerBytesMax = 1024;

    private readonly Dictionary<byte[], int>.AlternateLookup<ReadOnlySpan<byte>> _places;
    private readonly bool[] _isLength = new bool[InnerBytesMax + 1];
    private readonly int[] _lengths;
    private readonly bool _takesStructured;
    private readonly List<int> _found = [];

    /// <param name="parts">A key passes if it is one of these, or has one as its content, as a string or as a field.</param>
    /// <param name="takesStructured">Whether every key passes that names a schema, or may be JSON.</param>
    public KeySieve(IEnumerable<byte[]> parts, bool takesStructured)
    {
        Dictionary<byte[], int> places = new(new BytesComparer());
        foreach ((int place, byte[] part) in parts.Index()) places.TryAdd(part, place);
        _places = places.GetAlternateLookup<ReadOnlySpan<byte>>();
        _lengths = [.. (from part in places.Keys where part.Length is > 0 and <= InnerBytesMax select part.Length).Distinct()];
        foreach (int length in _lengths) _isLength[length] = true;
        _takesStructured = takesStructured;
    }

    public bool IsPart(ReadOnlySpan<byte> key) => _places.ContainsKey(key);

    public bool Passes(ReadOnlySpan<byte> key, ReadOnlySpan<byte> schemaHeader)
    {
        foreach ((Range inner, _) in WindowKeys.In(key))
        {
            if (PassesWhole(key[inner], schemaHeader)) return true;
        }

        return PassesWhole(key, schemaHeader);
    }

    /// <summary>Without looking into the key of a window.</summary>
    internal bool PassesWhole(ReadOnlySpan<byte> key, ReadOnlySpan<byte> schemaHeader)
    {
        ReadOnlySpan<byte> body = key;
        bool hasSchema = SchemaUse.Of(schemaHeader, isKey: true, out _, ref body) is not null;
        bool mayBeJson = body is [(byte)'{' or (byte)'[' or (byte)'"', ..];

        // JSON may write any letter of a text as an escape.
        return (_takesStructured && (hasSchema || mayBeJson)) || (mayBeJson && body.Contains((byte)'\\'))
            || Find(key, schemaHeader).Count > 0;
    }

    /// <summary>The places of the parts that the key has. The next call reuses the list.</summary>
    internal List<int> Find(ReadOnlySpan<byte> key, ReadOnlySpan<byte> schemaHeader)
    {
        _found.Clear();
        Look(key);
        ReadOnlySpan<byte> content = key;
        if (SchemaUse.Of(schemaHeader, isKey: true, out ReadOnlySpan<byte> indexes, ref content) is not null)
        {
            if (!indexes.IsEmpty) content = (byte[])[.. indexes, .. content];
            Look(content);
            if (content is [0, .. var message]) Look(message);

            // A later version of a schema may add a field to the end.
            foreach (int length in _lengths) LookAtStart(content, length);
        }

        foreach (Range field in ConnectKeys.ValuesInText(content)) Look(content[field]);
        for (int at = 0; at < content.Length - 1; at++)
        {
            // A string follows its length in Protobuf, and twice its length in Avro.
            (int length, int start) = content[at] < 0x80 ? (content[at], at + 1) : ((content[at] & 0x7F) | (content[at + 1] << 7), at + 2);
            LookAtStart(content[start..], length);
            if (length % 2 == 0) LookAtStart(content[start..], length / 2);
            if (content[at] == '"') LookAtStart(content[start..], content[start..].IndexOf((byte)'"'));
        }

        return _found;
    }

    private void LookAtStart(ReadOnlySpan<byte> bytes, int length)
    {
        if ((uint)length <= Math.Min(bytes.Length, InnerBytesMax) && _isLength[length]) Look(bytes[..length]);
    }

    private void Look(ReadOnlySpan<byte> bytes)
    {
        if (_places.TryGetValue(bytes, out int place)) _found.Add(place);
    }

    private sealed class BytesComparer : IEqualityComparer<byte[]>, IAlternateEqualityComparer<ReadOnlySpan<byte>, byte[]>
    {
        public bool Equals(byte[]? x, byte[]? y) => x.AsSpan().SequenceEqual(y);

        public bool Equals(ReadOnlySpan<byte> alternate, byte[] other) => alternate.SequenceEqual(other);

        public int GetHashCode(byte[] obj) => GetHashCode(obj.AsSpan());

        public int GetHashCode(ReadOnlySpan<byte> alternate)
        {
            HashCode hash = default;
            hash.AddBytes(alternate);
            return hash.ToHashCode();
        }

        public byte[] Create(ReadOnlySpan<byte> alternate) => alternate.ToArray();
    }
}
