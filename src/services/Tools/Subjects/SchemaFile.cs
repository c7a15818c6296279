using System.Globalization;
using KafkaCompatBroker.Schemas;
using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools.Subjects;

/// <summary>The schema that <c>schemas register</c> and <c>schemas check</c> are given.</summary>
internal static class SchemaFile
{
    private static readonly Option Format =
        new("format", "FORMAT", "avro, protobuf or json. By default the extension decides: .avsc, .proto or .json.");

    private static readonly Option Reference = new(
        "reference", "NAME=SUBJECT:VERSION", "A registered schema that the file uses, by its type, import or $ref; repeatable.");

    public static Option[] Options { get; } = [Format, Reference];

    public static SchemaSource Read(string file, GivenOptions given)
    {
        string type = SchemaTypes.OfExtension(given.Value(Format.Name) ?? Path.GetExtension(file))
            ?? throw given.Refuse($"The format of {file} is unknown. Pass --{Format.Name} avro, protobuf or json.");
        string schema = InputFile.ReadText(file);
        if (SchemaFileMistakes.Find(file, schema) is { } mistake) throw new ToolFailure(mistake);
        return new(type, schema, [.. given.Values(Reference.Name).Select(Parse)]);

        // The name of a subject may have colons.
        SchemaReference Parse(string text) => text.Split('=', 2) is [{ Length: > 0 } name, var target]
            && target.LastIndexOf(':') is > 0 and var colon
            && int.TryParse(target.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out int version)
                ? new(name, target[..colon], version) : throw given.Refuse($"--{Reference.Name} must be {Reference.Value}, not: {text}");
    }
}
