using System.Text;
using Google.Protobuf.Reflection;

namespace KafkaCompatBroker.Schemas.Protobuf.Text;

/// <summary>
/// Prints a file in the layout of Confluent's registry, without comments. The normalized text also has full type names, and sorts what
/// can be sorted. Messages are never reordered: records name their message by its position.
/// </summary>
internal sealed class ProtoPrinter(ProtoFile file, ProtoPool pool, Func<object, IReadOnlyList<ProtoOption>> optionsOf, bool isNormalized)
{
    public string Print()
    {
        FileDescriptorProto descriptor = file.Descriptor;
        string package = descriptor.Package;
        string syntax = file.IsProto3 ? "proto3" : "proto2";
        HashSet<int> publicImports = [.. descriptor.PublicDependency];
        return Sections(
            (descriptor.HasSyntax || isNormalized ? $"syntax = \"{syntax}\";\n" : "") + (package == "" ? "" : $"package {package};\n"),
            Sorted(descriptor.Dependency.Index(), static import => import.Item).OrderBy(import => publicImports.Contains(import.Index))
                .Concatenate(import => $"import {(publicImports.Contains(import.Index) ? "public " : "")}{Quote(import.Item)};\n"),
            Options(descriptor),
            descriptor.MessageType.Concatenate(message => Message(message, package)) + descriptor.EnumType.Concatenate(Enum),
            Extends(descriptor.Extension),
            descriptor.Service.Concatenate(service => Service(service, package)));
    }

    private static string Sections(params string[] sections) => string.Join('\n', sections.Where(static section => section != ""));

    private static string Indented(string lines) => lines.Split('\n')[..^1].Concatenate(static line => line == "" ? "\n" : $"  {line}\n");

    private static string Block(string head, params string[] sections) => $"{head} {{{Body(Sections(sections))}}}\n";

    private static string Body(string lines) => lines == "" ? "" : $"\n{Indented(lines)}";

    private static string Quote(string text) => $"\"{ProtoStrings.Escape(Encoding.UTF8.GetBytes(text))}\"";

    private static string Range(int first, int last, int max) => first == last ? $"{first}" : $"{first} to {(last == max ? "max" : last)}";

    private static string Listed(string open, IEnumerable<string> items, string close) =>
        open + Body(items.Any() ? $"{string.Join(",\n", items)}\n" : "") + close;

    private static string Value(OptionValue value) => value switch
    {
        OptionValue.Quoted quoted => $"\"{ProtoStrings.Escape(quoted.Bytes)}\"",
        OptionValue.Message message => Listed("{", [.. message.Fields.Select(static field => $"{field.Name}: {Value(field.Value)}")], "}"),
        OptionValue.List list => Listed("[", [.. list.Items.Select(Value)], "]"),
        _ => ((OptionValue.Word)value).Text,
    };

    private IEnumerable<T> Sorted<T>(IEnumerable<T> items, Func<T, string> name) =>
        isNormalized ? items.OrderBy(name, StringComparer.Ordinal) : items;

    private IEnumerable<T> Sorted<T>(IEnumerable<T> items, Func<T, int> number) => isNormalized ? items.OrderBy(number) : items;

    private List<string> Assignments(object element) =>
        [.. Sorted(optionsOf(element), static option => option.Name).Select(static option => $"{option.Name} = {Value(option.Value)}")];

    private string Options(object element) => Assignments(element).Concatenate(static option => $"option {option};\n");

    private string BracketedOptions(object element) => Assignments(element) switch
    {
        [] => "",
        [var option] => $" [{option}]",
        var options => Listed(" [", options, "]"),
    };

    private string Reserved(IEnumerable<(int First, int Last)> ranges, int max, IEnumerable<string> names) =>
        Sorted(ranges, static range => range.First).Concatenate(range => $"reserved {Range(range.First, range.Last, max)};\n")
        + Sorted(names, static name => name).Concatenate(static name => $"reserved {Quote(name)};\n");

    private string Message(DescriptorProto message, string scope) => MessageBlock($"message {message.Name}", message, scope);

    private string MessageBlock(string head, DescriptorProto message, string scope)
    {
        string name = ProtoPool.Join(scope, message.Name);
        HashSet<DescriptorProto> inline = InlineTypes(message, name);
        ILookup<int, FieldDescriptorProto> fields =
            Sorted(message.Field, static field => field.Number).ToLookup(field => pool[field].Oneof is null ? -1 : field.OneofIndex);
        return Block(
            head,
            Reserved(message.ReservedRange.Select(range => (range.Start, range.End - 1)), ProtoFile.FieldNumberMax, message.ReservedName),
            Options(message),
            Fields(fields[-1]),
            fields.Where(static group => group.Key >= 0).Concatenate(group =>
                Block($"oneof {message.OneofDecl[group.Key].Name}", Options(message.OneofDecl[group.Key]), Fields(group))),
            Sorted(message.ExtensionRange, static range => range.Start)
                .Concatenate(static range => $"extensions {Range(range.Start, range.End - 1, ProtoFile.FieldNumberMax)};\n"),
            message.NestedType.Where(nested => !inline.Contains(nested)).Concatenate(nested => Message(nested, name))
                + message.EnumType.Concatenate(Enum),
            Extends(message.Extension));

        string Fields(IEnumerable<FieldDescriptorProto> list) => list.Concatenate(field => pool[field].Message switch
        {
            { IsMapEntry: true, Descriptor: var entry } when inline.Contains(entry) =>
                $"map<{TypeOf(entry.Field[0])}, {TypeOf(entry.Field[1])}> {field.Name} = {field.Number}{BracketedOptions(field)};\n",
            { Descriptor: var group } when field.Type == FieldType.Group =>
                MessageBlock($"{Label(field)}group {group.Name} = {field.Number}{BracketedOptions(field)}", group, name),
            _ => Field(field),
        });
    }

    /// <summary>
    /// The nested messages that are printed as part of their field: groups, and map entries. An entry that precedes a declared message
    /// stays a message of its own, because it counts in the index of that message.
    /// </summary>
    private HashSet<DescriptorProto> InlineTypes(DescriptorProto message, string name)
    {
        int lastDeclared = message.NestedType.ToList().FindLastIndex(static nested => nested.Options?.MapEntry != true);
        HashSet<DescriptorProto> inline = new(ReferenceEqualityComparer.Instance);
        foreach (ProtoField field in message.Field.Select(field => pool[field]))
        {
            if (field.Message is not { } type) continue;
            if (field.Type == FieldType.Group)
            {
                if (type.FullName != $"{name}.{type.Descriptor.Name}" || !inline.Add(type.Descriptor))
                {
                    throw new InvalidSchemaException($"The group '{field.FullName}' needs a nested message of its own.");
                }
            }
            else if (field.IsMap && type.Descriptor.Field[0].Number == 1 && type.Indexes[^1] > lastDeclared
                && type.FullName == $"{name}.{ProtoFile.EntryNameOf(field.Name)}")
            {
                inline.Add(type.Descriptor);
            }
        }

        return inline;
    }

    private string Field(FieldDescriptorProto field) =>
        $"{Label(field)}{TypeOf(field)} {field.Name} = {field.Number}{BracketedOptions(field)};\n";

    private string Label(FieldDescriptorProto field) => field.Label switch
    {
        FieldLabel.Repeated => "repeated ",
        FieldLabel.Required => "required ",
        _ => field.Proto3Optional || (!file.IsProto3 && !field.HasOneofIndex) ? "optional " : "",
    };

    private string TypeOf(FieldDescriptorProto field) =>
        pool[field].Target is not { } type ? ProtoField.Keywords[(int)field.Type] : isNormalized ? $".{type.FullName}" : field.TypeName;

    private string Extends(IEnumerable<FieldDescriptorProto> extensions) => Sorted(extensions, static field => field.Number)
        .GroupBy(field => isNormalized ? $".{pool[field].Extendee!.FullName}" : field.Extendee)
        .Concatenate(group => Block($"extend {group.Key}", group.Concatenate(Field)));

    // The first constant is the default, so it keeps its place.
    private string Enum(EnumDescriptorProto type) => Block(
        $"enum {type.Name}",
        Reserved(type.ReservedRange.Select(static range => (range.Start, range.End)), int.MaxValue, type.ReservedName),
        Options(type),
        Sorted(type.Value.Skip(1), static constant => constant.Number).Prepend(type.Value[0])
            .Concatenate(constant => $"{constant.Name} = {constant.Number}{BracketedOptions(constant)};\n"));

    private string Service(ServiceDescriptorProto service, string package)
    {
        return Block($"service {service.Name}", Options(service), service.Method.Concatenate(method =>
        {
            string head = $"rpc {method.Name} ({Parameter(method.InputType, method.ClientStreaming)})"
                + $" returns ({Parameter(method.OutputType, method.ServerStreaming)})";
            return Options(method) is not "" and var options ? Block(head, options) : $"{head};\n";
        }));

        string Parameter(string type, bool isStream) =>
            (isStream ? "stream " : "") + (isNormalized ? $".{pool.Resolve(type, package, service.Name).FullName}" : type);
    }
}

file static class Concatenation
{
    public static string Concatenate<T>(this IEnumerable<T> items, Func<T, string> text) => string.Concat(items.Select(text));
}
