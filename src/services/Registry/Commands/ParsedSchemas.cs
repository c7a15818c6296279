using System.Collections.Concurrent;
using KafkaCompatBroker.Registry.State;
using KafkaCompatBroker.Schemas;

namespace KafkaCompatBroker.Registry.Commands;

/// <summary>A bounded cache of parsed stored schemas. It is emptied when it is full. Thread-safe.</summary>
internal sealed class ParsedSchemas
{
    private const int CountMax = 1_000;
    private const long LengthMax = 8 * 1024 * 1024;

    // By identity: equal contents of two contexts reference different schemas.
    private readonly ConcurrentDictionary<SchemaContent, ParsedSchema> _parsed = new(ReferenceEqualityComparer.Instance);
    private long _length;

    /// <exception cref="InvalidSchemaException">The schema cannot be parsed.</exception>
    public ParsedSchema Get(SchemaContent content, Func<SchemaReference, SchemaSource?> find, WorkBudget budget)
    {
        if (_parsed.TryGetValue(content, out ParsedSchema? known)) return known;

        // A parsed schema also holds what it references.
        long length = content.Length;
        ParsedSchema parsed = SchemaParser.Parse(content.Source, FindAndCount, SchemaOrigin.Stored, budget);
        if (Interlocked.Add(ref _length, length) > LengthMax || _parsed.Count >= CountMax)
        {
            _parsed.Clear();
            Interlocked.Exchange(ref _length, length);
        }

        return _parsed[content] = parsed;

        SchemaSource? FindAndCount(SchemaReference reference)
        {
            SchemaSource? found = find(reference);
            length += found?.Text.Length ?? 0;
            return found;
        }
    }
}
