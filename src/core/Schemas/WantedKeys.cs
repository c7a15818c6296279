using System.Text;
using System.Text.Json;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Schemas;

public enum KeyVerdict
{
    Other,

    /// <summary>Only the key's schema could tell.</summary>
    Undecided,

    /// <summary>It may be a wanted key, but is not exactly that. It keeps a search from being clean, and is not erased.</summary>
    Similar,

    Same,
}

/// <summary>What a registry says of keys.</summary>
/// <param name="IsUnderKeySubject">Whether a schema is a version of the subject for the keys of a topic.</param>
/// <param name="FindMessage">The name of the Protobuf message of a key that decodes; null in the other formats.</param>
public sealed record KeyRegistry(KeyDecoder Decode, Func<string, SchemaUse, bool> IsUnderKeySubject, KeyDecoder FindMessage);

/// <param name="Given">The wanted key that a stored one is the same as or similar to, as the user has written it.</param>
/// <param name="Decoded">The JSON of a key with a schema.</param>
/// <param name="Kind">The message and the field that have a given text. The same number may be that of a customer and of an order.</param>
public readonly record struct KeyMatch(KeyVerdict Verdict, string? Given = null, string? Decoded = null, string? Kind = null)
{
    /// <summary>The start of the window, if the stored key is that of Kafka Streams for a window of exactly the wanted key.</summary>
    public long? WindowMs { get; init; }
}

/// <summary>
/// The keys of an erasure. A stored key is the same as one of them only if it has the same bytes, or if it decodes to the same content
/// with a schema of the topic's key subject. All else that <see cref="KeyMatcher"/> finds is similar. For one thread.
/// </summary>
public sealed class WantedKeys
{
    private readonly Wanted[] _keys;
    private readonly KeyRegistry? _registry;
    private readonly KeySieve _sieve;
    private readonly Wanted[][] _byPart;
    private readonly Wanted? _binary;
    private readonly Dictionary<string, ILookup<string, Wanted>> _byLeafInTopic = [];

    /// <param name="keys">Text, or valid Base64.</param>
    /// <param name="registry">Null if there is none.</param>
    public WantedKeys(IEnumerable<string> keys, bool isBase64, KeyRegistry? registry)
    {
        _registry = registry;
        _keys = [.. keys.Distinct().Select(key => Wanted.Of(key, isBase64, registry?.Decode))];
        IGrouping<string, Wanted>[] parts =
            [.. from key in _keys from part in key.Parts() group key by Convert.ToBase64String(part)];
        (Parts, _byPart) = ([.. parts.Select(static part => Convert.FromBase64String(part.Key))], [.. parts.Select(Enumerable.ToArray)]);
        _binary = Array.Find(_keys, static key => key.Matcher.MayBeBinary);

        // A schema can turn any bytes into any text, as with the symbol of an enum.
        TakesStructured = registry is not null || _binary is not null || Array.Exists(_keys, static key => key.MayBeJson);
        _sieve = new(Parts, TakesStructured);
    }

    /// <summary>For a <see cref="KeySieve"/> elsewhere.</summary>
    public byte[][] Parts { get; }

    /// <inheritdoc cref="Parts"/>
    public bool TakesStructured { get; }

    /// <summary>Whether the keys that Kafka Streams makes of a wanted key and a window count as the same, rather than as similar.</summary>
    public bool TakesWindows { get; init; }

    /// <summary>A <see cref="KeyTest"/>.</summary>
    public bool? Matches(string topic, RecordView record) =>
        Judge(topic, record.Key, SchemaUse.HeaderOf(record, isKey: true)).Verdict switch
        {
            KeyVerdict.Other => false,
            KeyVerdict.Undecided => null,
            _ => true,
        };

    public KeyMatch Judge(string topic, ReadOnlySpan<byte> key, ReadOnlySpan<byte> schemaHeader)
    {
        KeyMatch best = JudgeWhole(topic, key, schemaHeader);
        if (best.Verdict == KeyVerdict.Same) return best;
        bool isDecoded = best.Decoded is not null;
        foreach ((Range inner, long startMs) in WindowKeys.In(key))
        {
            KeyMatch match = JudgeWhole(topic, key[inner], schemaHeader);
            if (match.Verdict == KeyVerdict.Same)
            {
                // A key that decodes as a whole may only look like that of a window, and so may one that ends with another number.
                return best.Decoded is not null || !WindowKeys.IsPlausible(startMs) ? new(KeyVerdict.Similar, match.Given, best.Decoded)
                    : match with { Verdict = TakesWindows ? KeyVerdict.Same : KeyVerdict.Similar, WindowMs = startMs };
            }

            isDecoded |= match.Decoded is not null;
            if (match.Verdict > best.Verdict) best = match with { Decoded = best.Decoded };
        }

        // If one reading decodes, the others fail because they are wrong, and not for lack of a schema.
        return best.Verdict == KeyVerdict.Undecided && isDecoded ? default : best;
    }

    private KeyMatch JudgeWhole(string topic, ReadOnlySpan<byte> key, ReadOnlySpan<byte> schemaHeader)
    {
        if (!_sieve.PassesWhole(key, schemaHeader)) return default;
        ReadOnlySpan<byte> body = key;
        SchemaUse? use = SchemaUse.Of(schemaHeader, isKey: true, out ReadOnlySpan<byte> indexes, ref body);
        string? decoded = use is null ? null : _registry?.Decode(topic, use.Value, indexes, body);
        JsonElement? json = KeyMatcher.Parse(decoded is null ? body : Encoding.UTF8.GetBytes(decoded));
        IEnumerable<Wanted> near = _sieve.Find(key, schemaHeader).SelectMany(part => _byPart[part])
            .Union(KeyJson.LeavesOf(json).Union(ConnectKeys.DecimalsIn(json)).SelectMany(leaf => ByLeaf(topic)[leaf]));
        Wanted? similar = null;
        foreach (Wanted wanted in near)
        {
            if (key.SequenceEqual(wanted.Bytes)) return new(KeyVerdict.Same, wanted.Given, decoded);
            string? message = decoded is null ? null : _registry!.FindMessage(topic, use!.Value, indexes, body);
            if (message is not null && wanted.MessageIn(topic, _registry!) is { } own && own != message) continue;
            if (decoded is not null && json is { } content && HasSameContent(topic, wanted, use!.Value, content))
            {
                string kind = wanted.IsText ? message + KeyJson.OnlyLeafOf(content)?.Path : "";
                return new(KeyVerdict.Same, wanted.Given, decoded, kind == "" ? null : kind);
            }

            // Two plain numbers that differ only in their high bytes look like one content under two schemas.
            bool areNumbers = use is { MayBeNumber: true } && wanted.Use is { MayBeNumber: true } && decoded is null;
            if (!areNumbers && wanted.Matcher.Matches(topic, key, schemaHeader) == true) similar ??= wanted;
        }

        if (similar is not null) return new(KeyVerdict.Similar, similar.Given, decoded);
        bool isUndecided = decoded is null && _binary is not null && _binary.Matcher.Matches(topic, key, schemaHeader) is null;
        return new(isUndecided ? KeyVerdict.Undecided : KeyVerdict.Other, Decoded: decoded);
    }

    private bool HasSameContent(string topic, Wanted wanted, SchemaUse use, JsonElement json)
    {
        JsonElement? given = wanted.Matcher.JsonIn(topic);
        bool isSame = wanted.IsText
            ? KeyJson.OnlyLeafOf(json)?.Text == wanted.Given
                || (given is { ValueKind: JsonValueKind.Object } record && KeyJson.AreSame(record, json))
            : wanted.Use is { } own && given is { } content && JsonElement.DeepEquals(content, json)
                && _registry!.IsUnderKeySubject(topic, own);
        return isSame && _registry!.IsUnderKeySubject(topic, use);
    }

    // Each key is listed under its rarest leaves, because one such as the tenant may be in all of them.
    private ILookup<string, Wanted> ByLeaf(string topic)
    {
        if (_byLeafInTopic.TryGetValue(topic, out ILookup<string, Wanted>? known)) return known;
        (Wanted Key, string[] Leaves)[] keys =
            [.. _keys.Select(key => (key, KeyJson.LeavesOf(key.Matcher.JsonIn(topic)).Distinct().ToArray()))];
        Dictionary<string, int> counts = keys.SelectMany(static key => key.Leaves).CountBy(static leaf => leaf).ToDictionary();
        return _byLeafInTopic[topic] =
        (
            from each in keys
            let least = each.Leaves.Min(leaf => (int?)counts[leaf])
            from leaf in each.Leaves.Where(leaf => counts[leaf] == least).Concat(each.Key.Matcher.Spellings)
            select (leaf, each.Key)
        ).ToLookup(static pair => pair.leaf, static pair => pair.Key);
    }

    private sealed class Wanted(string given, byte[] bytes, bool isText, KeyMatcher matcher)
    {
        public string Given => given;

        public byte[] Bytes => bytes;

        public bool IsText => isText;

        public KeyMatcher Matcher => matcher;

        public bool MayBeJson => isText && KeyMatcher.Parse(bytes) is not null;

        /// <summary>The schema that the given bytes name.</summary>
        public SchemaUse? Use => isText || !WireFormat.TryReadSchemaId(bytes, out int id) ? null
            : new(id, IsKey: true) { MayBeNumber = bytes.Length == sizeof(long) };

        public static Wanted Of(string key, bool isBase64, KeyDecoder? decode)
        {
            byte[] bytes = isBase64 ? Convert.FromBase64String(key) : Encoding.UTF8.GetBytes(key);
            return new(key, bytes, !isBase64, isBase64 ? new("", bytes, decode) : new(key, [], decode));
        }

        public string? MessageIn(string topic, KeyRegistry registry) => Use is { } use && matcher.JsonIn(topic) is not null
            ? registry.FindMessage(topic, use, [], bytes.AsSpan(WireFormat.HeaderLength)) : null;

        public IEnumerable<byte[]> Parts() => Use is null ? matcher.WholeKeys : [bytes, bytes[WireFormat.HeaderLength..]];
    }
}
