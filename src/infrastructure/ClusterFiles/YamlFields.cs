using System.Globalization;
using KafkaCompatBroker.Configuration;

namespace KafkaCompatBroker.ClusterFiles;

/// <summary>Takes YAML values apart. What has the wrong form becomes an error, and counts as absent.</summary>
internal sealed class YamlFields(List<FileError> errors)
{
    public int ErrorCount => errors.Count;

    public void Fail(YamlValue value, string text) => errors.Add(new(value.Place, text));

    public Dictionary<string, YamlValue> Of(YamlValue mapping, IReadOnlyList<string> known)
    {
        Dictionary<string, YamlValue> fields = [];
        foreach ((YamlValue key, YamlValue value) in Entries(mapping))
        {
            if (known.Contains(key.Text)) fields[key.Text!] = value;
            else if (Spelling.Hint(key.Text!, known) is [_, ..] hint) Fail(key, $"{key.Text} is unknown here{hint}");
            else Fail(key, $"{key.Text} is unknown here. The choices are {string.Join(", ", known)}.");
        }

        return fields;
    }

    /// <summary>The entries whose keys are text, each once. A key without a value has none.</summary>
    public List<(YamlValue Key, YamlValue Value)> Entries(YamlValue? mapping)
    {
        if (mapping is { IsNull: false, Entries: null }) Fail(mapping, "Expected lines of the form NAME: VALUE.");
        Dictionary<string, long> lines = [];
        List<(YamlValue, YamlValue)> entries = [];
        foreach ((YamlValue key, YamlValue value) in mapping?.Entries ?? [])
        {
            if (key.Text is null) Fail(key, "Expected a name. The name null needs quotes.");
            else if (lines.TryAdd(key.Text, key.Place.Line)) entries.Add((key, value));
            else Fail(key, $"{key.Text} is also in line {lines[key.Text]}.");
        }

        return entries;
    }

    public List<YamlValue> Items(YamlValue? list)
    {
        if (list is { IsNull: false, Items: null }) Fail(list, "Expected a list, whose items begin with a dash.");
        return list?.Items ?? [];
    }

    /// <summary>One text, or a list of them.</summary>
    public List<YamlValue>? Scalars(string name, YamlValue value)
    {
        if (value.Text is not null) return [value];
        if (value.Items is { } items && items.TrueForAll(static item => item.Text is not null)) return items;
        Fail(value, $"{name} needs a value, or a list of values.");
        return null;
    }

    /// <summary>The same, where commas separate names too, as on the command line.</summary>
    public string[] Names(string name, YamlValue? value) =>
    [
        .. from scalar in (value is null ? null : Scalars(name, value)) ?? []
           from text in scalar.IsFilled ? [scalar.Text!] : scalar.Text!.Split(',', StringSplitOptions.TrimEntries)
           where text != ""
           select text,
    ];

    public string? Text(Dictionary<string, YamlValue> fields, string name)
    {
        YamlValue? value = fields.GetValueOrDefault(name);
        if (value is { Text: null or "" }) Fail(value, $"{name} needs one value.");
        return value?.Text is [_, ..] text ? text : null;
    }

    public bool Flag(Dictionary<string, YamlValue> fields, string name)
    {
        if (fields.GetValueOrDefault(name) is not { } value) return false;
        if (!bool.TryParse(value.Text, out bool isSet)) Fail(value, $"{name} must be true or false.");
        return isSet;
    }

    public double? Positive(string name, YamlValue given)
    {
        bool isNumber = double.TryParse(given.Text, NumberStyles.Float, CultureInfo.InvariantCulture, out double number);
        if (isNumber && double.IsFinite(number) && number > 0) return number;
        Fail(given, $"{name} must be a number above 0.");
        return null;
    }

    public int? Count(Dictionary<string, YamlValue> fields, string name, int most)
    {
        if (fields.GetValueOrDefault(name) is not { } given) return null;
        bool isNumber = int.TryParse(given.Text, CultureInfo.InvariantCulture, out int count);
        if (isNumber && count >= 1 && count <= most) return count;
        Fail(given, $"{name} must be a whole number from 1 to {most}.");
        return null;
    }
}
