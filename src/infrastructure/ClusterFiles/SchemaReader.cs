using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Schemas;

namespace KafkaCompatBroker.ClusterFiles;

/// <param name="Start">The paths of schemas' files begin here.</param>
/// <param name="Root">They may not lead out of this directory, or a pull request could publish any file of the pipeline.</param>
public sealed record SchemaFolder(string Start, string Root);

/// <param name="Source">Without its references.</param>
/// <param name="Level">Null leaves the compatibility level as it is.</param>
public sealed record WantedSchema(string Subject, Place Place, SchemaSource Source, WantedReference[] References, string? Level);

/// <param name="Version">Null for that of the subject's file or, if it has none, the latest.</param>
public sealed record WantedReference(string Name, string Subject, int? Version);

/// <summary>Reads an entry of the section schemas.</summary>
internal sealed class SchemaReader(YamlFields read, SchemaFolder folder)
{
    public WantedSchema? Read(YamlValue key, YamlValue value)
    {
        int errorsBefore = read.ErrorCount;
        if (key.Text == "" || key.Text!.Any(char.IsControl)) read.Fail(key, "A subject needs a name, without control characters.");
        Dictionary<string, YamlValue> fields = read.Of(value, ["file", "references", "compatibility"]);
        string? level = read.Text(fields, "compatibility")?.ToUpperInvariant();
        if (level is not null && !RegistryConfig.Levels.Contains(level))
        {
            read.Fail(fields["compatibility"], $"compatibility must be one of {string.Join(", ", RegistryConfig.Levels)}.");
        }

        WantedReference[] references = [.. read.Entries(fields.GetValueOrDefault("references")).Select(ReadReference)];
        if (!fields.ContainsKey("file")) read.Fail(key, $"{key.Text} needs a file.");
        SchemaSource? source = read.Text(fields, "file") is { } file ? ReadFile(file, fields["file"]) : null;
        return read.ErrorCount > errorsBefore ? null : new(key.Text!, key.Place, source!, references, level);
    }

    private WantedReference ReadReference((YamlValue Name, YamlValue Target) entry)
    {
        if (entry.Target.Text is [_, ..] subject) return new(entry.Name.Text!, subject, Version: null);
        Dictionary<string, YamlValue> fields = read.Of(entry.Target, ["subject", "version"]);
        if (!fields.ContainsKey("subject")) read.Fail(entry.Name, $"{entry.Name.Text} needs a subject.");
        return new(entry.Name.Text!, read.Text(fields, "subject") ?? "", read.Count(fields, "version", int.MaxValue));
    }

    private SchemaSource? ReadFile(string file, YamlValue value)
    {
        try
        {
            string path = Path.GetFullPath(file, folder.Start);
            string? type = SchemaTypes.OfExtension(Path.GetExtension(file));
            if (type is null) throw new IOException($"{file} must end in .avsc, .proto or .json.");
            if (!LocalFiles.IsInside(path, folder.Root)) throw new IOException($"{file} leads out of {folder.Root}.");
            string text = LocalFiles.ReadText(file, () => File.OpenRead(path));
            if (SchemaFileMistakes.Find(file, text) is not { } mistake) return new(type, text, []);
            read.Fail(value, mistake);
        }
        catch (Exception problem) when (problem is IOException or ArgumentException)
        {
            read.Fail(value, problem.Message);
        }

        return null;
    }
}
