using Google.Protobuf.Reflection;

namespace KafkaCompatBroker.Schemas.Protobuf;

/// <summary>A .proto file: its descriptor, and what the text says but a descriptor cannot hold.</summary>
internal sealed class ProtoFile(FileDescriptorProto descriptor)
{
    public const int FieldNumberMax = (1 << 29) - 1;

    public FileDescriptorProto Descriptor => descriptor;

    public bool IsProto3 => descriptor.Syntax == "proto3";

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
