namespace KafkaCompatBroker.Schemas.Protobuf;

/// <summary>
/// Whether a reader's messages can read a writer's. Messages are matched by name, and fields by number. An imported message may
/// move to another package.
/// </summary>
internal sealed class ProtoComparison(
    Comparison comparison, ProtoFile readerFile, ProtoFile writerFile, IReadOnlyDictionary<string, ProtoMessage> readerMessages,
    IReadOnlyDictionary<string, ProtoMessage> writerMessages)
{
    private readonly List<Incompatibility> _found = [];
    private readonly HashSet<(ProtoMessage, ProtoMessage)> _seen = [];
    private readonly Queue<(ProtoMessage Reader, ProtoMessage Writer)> _pending = [];

    public IReadOnlyList<Incompatibility> Check(List<ProtoMessage> written)
    {
        string readerPackage = readerFile.Descriptor.Package;
        string writerPackage = writerFile.Descriptor.Package;
        if (readerPackage != writerPackage)
        {
            string change =
                $"The package is '{readerPackage}' in the {comparison.Reader} schema and '{writerPackage}' in the {comparison.Writer}";
            return [new("PACKAGE_CHANGED", "#/", change, "Keep the package, or use another subject")];
        }

        foreach (ProtoMessage message in written.Where(static message => !message.IsMapEntry))
        {
            if (readerMessages.GetValueOrDefault(message.FullName) is { } counterpart) Enqueue(counterpart, message);
            else ReportMissing(message);
        }

        while (_pending.TryDequeue(out (ProtoMessage Reader, ProtoMessage Writer) pair) && _found.Count < SchemaLimits.Incompatibilities)
        {
            comparison.Count(1 + pair.Reader.Fields.Count + pair.Writer.Fields.Count);
            CompareFields(pair.Reader, pair.Writer);
            CompareOneofs(pair.Reader, pair.Writer);
        }

        return _found;
    }

    /// <summary>Types of one family have the same encoding.</summary>
    private static FieldType FamilyOf(FieldType type) => type switch
    {
        FieldType.Int64 or FieldType.Uint32 or FieldType.Uint64 or FieldType.Bool or FieldType.Enum => FieldType.Int32,
        FieldType.Sint64 => FieldType.Sint32,
        FieldType.Sfixed32 => FieldType.Fixed32,
        FieldType.Sfixed64 => FieldType.Fixed64,
        FieldType.Bytes => FieldType.String,
        _ => type,
    };

    private void Enqueue(ProtoMessage reader, ProtoMessage writer)
    {
        if (_seen.Add((reader, writer))) _pending.Enqueue((reader, writer));
    }

    private void ReportMissing(ProtoMessage message) => _found.Add(new(
        "MESSAGE_REMOVED",
        $"#/{message.FullName}",
        $"The message '{message.FullName}' of the {comparison.Writer} schema is missing in the {comparison.Reader}",
        comparison.IsReaderNew ? "Keep the message" : "Define it in a file of its own and import that, or use the level BACKWARD"));

    private void CompareFields(ProtoMessage reader, ProtoMessage writer)
    {
        foreach (ProtoField field in reader.RequiredFields.Where(
            field => writer.Fields.GetValueOrDefault(field.Number)?.IsRequired != true))
        {
            Report("REQUIRED_FIELD_ADDED", field, $"is required only in the {comparison.Reader} schema", RequiredRemedy(isReader: true));
        }

        foreach (ProtoField written in writer.Fields.Values)
        {
            if (reader.Fields.GetValueOrDefault(written.Number) is { } field)
            {
                CompareField(field, written);
            }
            else if (written.IsRequired)
            {
                Report(
                    "REQUIRED_FIELD_REMOVED", written, $"is required and missing in the {comparison.Reader} schema", RequiredRemedy(false));
            }
        }
    }

    private string RequiredRemedy(bool isReader) => isReader == comparison.IsReaderNew ? "Make it optional" : "Keep it required";

    private void CompareField(ProtoField reader, ProtoField writer)
    {
        string remedy = $"Keep the type, or reserve the number {reader.Number} and add a field with a new number";
        string change = $"is {reader.TypeText} in the {comparison.Reader} schema and {writer.TypeText} in the {comparison.Writer}";
        if (FamilyOf(reader.Type) != FamilyOf(writer.Type) || reader.IsMap != writer.IsMap)
        {
            bool areScalar = reader.Target is null && writer.Target is null;
            Report(areScalar ? "FIELD_SCALAR_KIND_CHANGED" : "FIELD_KIND_CHANGED", reader, change, remedy);
        }
        else if (reader.IsNumeric && reader.IsRepeated != writer.IsRepeated)
        {
            Report("FIELD_NUMERIC_LABEL_CHANGED", reader, "is repeated in only one of the schemas", remedy);
        }
        else if (reader.Message is { } message)
        {
            if (reader.IsMap || AreCounterparts(message, writer.Message!)) Enqueue(message, writer.Message!);
            else Report("FIELD_NAMED_TYPE_CHANGED", reader, change, remedy);
        }
    }

    private bool AreCounterparts(ProtoMessage reader, ProtoMessage writer) =>
        reader.FullName == writer.FullName || HasMoved(reader, writer);

    // If both schemas have both messages, the field has changed from one to the other.
    private bool HasMoved(ProtoMessage reader, ProtoMessage writer) =>
        reader.File != readerFile && writer.File != writerFile && NameInPackage(reader) == NameInPackage(writer)
        && !(readerMessages.ContainsKey(writer.FullName) && writerMessages.ContainsKey(reader.FullName));

    private static string NameInPackage(ProtoMessage message) => message.FullName[message.File.Descriptor.Package.Length..].TrimStart('.');

    private void CompareOneofs(ProtoMessage reader, ProtoMessage writer)
    {
        ILookup<string?, ProtoField> oneofs = reader.Fields.Values.ToLookup(static field => field.Oneof);
        foreach (ProtoField written in writer.Fields.Values.Where(field => field.Oneof is not null && oneofs.Contains(field.Oneof)))
        {
            if (reader.Fields.GetValueOrDefault(written.Number)?.Oneof == written.Oneof) continue;
            string remedy = comparison.IsReaderNew ? "Keep it in the oneof" : "Add it outside the oneof, or use the level BACKWARD";
            Report("ONEOF_FIELD_REMOVED", written, $"is not in its oneof in the {comparison.Reader} schema", remedy);
        }

        // A reader keeps one field of a oneof, so it loses data if the writer can set two of them.
        foreach (IGrouping<string?, ProtoField> oneof in oneofs.Where(static group => group.Key is not null))
        {
            List<ProtoField> written = [.. oneof.Select(field => writer.Fields.GetValueOrDefault(field.Number)).OfType<ProtoField>()];
            if (written.DistinctBy(static field => field.Oneof ?? field.Name).Count() < 2) continue;
            Report(
                written.Exists(field => field.Oneof == oneof.Key) ? "FIELD_MOVED_TO_EXISTING_ONEOF" : "MULTIPLE_FIELDS_MOVED_TO_ONEOF",
                written.FindLast(field => field.Oneof != oneof.Key)!,
                $"can be set with other fields in the {comparison.Writer} schema, but shares their oneof in the {comparison.Reader}",
                "Keep the field where it was, and add a field with a new number instead");
        }
    }

    private void Report(string errorType, ProtoField field, string change, string remedy) => _found.Add(new(
        errorType, $"#/{field.FullName[..^(field.Name.Length + 1)]}/{field.Number}",
        $"The field '{field.FullName}' = {field.Number} {change}", remedy));
}
