using Google.Protobuf.Reflection;

namespace KafkaCompatBroker.Schemas.Protobuf;

/// <summary>A .proto file: its descriptor, and what the text says but a descriptor cannot hold.</summary>
internal sealed class ProtoFile(FileDescriptorProto descriptor)
{
    public const int FieldNumberMax = (1 << 29) - 1;

    private readonly Dictionary<object, Dictionary<string, string>> _features = new(ReferenceEqualityComparer.Instance);

    public FileDescriptorProto Descriptor => descriptor;

    public bool IsProto3 => descriptor.Syntax == "proto3";

    public bool IsProto2 => !IsProto3 && Edition is null;

    /// <summary>One of <see cref="ProtoEditions.Names"/>; null for proto2 and proto3.</summary>
    public string? Edition { get; set; }

    /// <summary>The files that are imported only for their options.</summary>
    public List<string> OptionImports { get; } = [];

    /// <summary>The word export or local of a message or an enum.</summary>
    public Dictionary<object, string> Visibilities { get; } = new(ReferenceEqualityComparer.Instance);

    /// <summary>The options of each element as the text has them. Descriptors compare by value, so the keys are references.</summary>
    public Dictionary<object, List<ProtoOption>> Options { get; } = new(ReferenceEqualityComparer.Instance);

    /// <summary>The name of the message that holds the entries of a map field.</summary>
    public static string EntryNameOf(string field) => $"{JsonNameOf($"_{field}")}Entry";

    public static string JsonNameOf(string field) => string.Concat(
        field.Split('_').Select(static (word, index) => index == 0 || word == "" ? word : char.ToUpperInvariant(word[0]) + word[1..]));

    public IReadOnlyList<ProtoOption> OptionsOf(object element) => Options.GetValueOrDefault(element) ?? [];

    public void AddOption(object element, ProtoOption option)
    {
        if (!Options.TryAdd(element, [option])) Options[element].Add(option);
        if (Edition is null) return;
        if (option.Name.Split('.', 2) is ["features", var name]) SetFeature(element, name, (option.Value as OptionValue.Word)?.Text);
        foreach (ProtoOption feature in option is ("features", OptionValue.Message set) ? set.Fields : [])
        {
            SetFeature(element, feature.Name, (feature.Value as OptionValue.Word)?.Text);
        }
    }

    /// <summary>What a field or an enum sets for one of <see cref="ProtoEditions.Features"/>, or else the file; null if neither.</summary>
    public string? FeatureOf(object element, string name) =>
        _features.GetValueOrDefault(element)?.GetValueOrDefault(name) ?? _features.GetValueOrDefault(descriptor)?.GetValueOrDefault(name);

    public void SetFeature(object element, string name, string? value)
    {
        if (Array.Find(ProtoEditions.Features, feature => feature.Name == name).Values is not { } values) return;
        _features.TryAdd(element, []);
        _features[element][name] = value is not null && values.Contains(value)
            ? value : throw new InvalidSchemaException($"The feature {name} must be one of {string.Join(", ", values)}.");
    }
}

/// <summary>An option, or a field in the value of one. A name is written as in the text: <c>packed</c>, <c>(acme.unit).scale</c>.</summary>
internal sealed record ProtoOption(string Name, OptionValue Value);

internal abstract record OptionValue
{
    /// <summary>A number, a Boolean or an enum constant.</summary>
    public sealed record Word(string Text) : OptionValue;

    public sealed record Quoted(byte[] Bytes) : OptionValue;

    public sealed record Message(IReadOnlyList<ProtoOption> Fields) : OptionValue;

    public sealed record List(IReadOnlyList<OptionValue> Items) : OptionValue;
}
