using System.Text;
using Google.Protobuf.Reflection;
using static System.FormattableString;

namespace KafkaCompatBroker.Schemas.Protobuf.Text;

/// <summary>
/// Prints a file in the layout of Confluent's registry, without comments. The normalized text also has full type names, and sorts what
/// can be sorted. Messages are never reordered: records name their message by its position.
/// </summary>
internal sealed class ProtoPrinter(ProtoFile file, ProtoPool pool, Func<object, IReadOnlyList<ProtoOption>> optionsOf, bool isNormalized)
{
    private readonly ProtoLines _lines = new(pool.Budget);

    /// <summary>Whether a map entry that precedes a declared message stays a message of its own.</summary>
    public bool KeepsIndexes { get; init; } = !isNormalized;

    public string Print()
    {
        FileDescriptorProto descriptor = file.Descriptor;
        if (file.Edition is { } edition) _lines.Line($"edition = \"{edition}\";");
        else if (descriptor.HasSyntax || isNormalized) _lines.Line($"syntax = \"{(file.IsProto3 ? "proto3" : "proto2")}\";");
        if (descriptor.Package != "") _lines.Line($"package {descriptor.Package};");
        Imports(descriptor);
        Options(descriptor);
        Types(descriptor.MessageType, descriptor.EnumType, descriptor.Package);
        Extends(descriptor.Extension);
        _lines.Section();
        foreach (ServiceDescriptorProto service in descriptor.Service) Service(service, descriptor.Package);
        return _lines.ToString();
    }

    private static string Quote(string text) => $"\"{ProtoStrings.Escape(Encoding.UTF8.GetBytes(text))}\"";

    private static string Range(int first, int last, int max) =>
        first == last ? Invariant($"{first}") : last == max ? Invariant($"{first} to max") : Invariant($"{first} to {last}");

    private IEnumerable<T> Sorted<T>(IEnumerable<T> items, Func<T, string> name) =>
        isNormalized ? items.OrderBy(name, StringComparer.Ordinal) : items;

    private IEnumerable<T> Sorted<T>(IEnumerable<T> items, Func<T, int> number) => isNormalized ? items.OrderBy(number) : items;

    private void Imports(FileDescriptorProto descriptor)
    {
        _lines.Section();
        HashSet<int> publicImports = [.. descriptor.PublicDependency];
        foreach ((int index, string path) in
            Sorted(descriptor.Dependency.Index(), static import => import.Item).OrderBy(import => publicImports.Contains(import.Index)))
        {
            _lines.Line($"import {(publicImports.Contains(index) ? "public " : "")}{Quote(path)};");
        }

        foreach (string path in Sorted(file.OptionImports, static path => path)) _lines.Line($"import option {Quote(path)};");
    }

    private void Begin(string head)
    {
        _lines.Line(head);
        _lines.Open(" {");
    }

    private void Listed<T>(string open, IEnumerable<T> items, Action<T> line, string close)
    {
        _lines.Open(open);
        foreach ((int index, T item) in items.Index())
        {
            if (index > 0) _lines.Append(",");
            line(item);
        }

        _lines.Close(close);
    }

    /// <summary>Begins a line that ends with a value.</summary>
    private void ValueLine(string start, OptionValue value)
    {
        _lines.Line(start);
        Value(value);
    }

    private void Value(OptionValue value)
    {
        if (value is OptionValue.Message message) Listed("{", message.Fields, field => ValueLine($"{field.Name}: ", field.Value), "}");
        else if (value is OptionValue.List list) Listed("[", list.Items, item => ValueLine("", item), "]");
        else if (value is OptionValue.Quoted quoted) _lines.Append($"\"{ProtoStrings.Escape(quoted.Bytes)}\"");
        else _lines.Append(((OptionValue.Word)value).Text);
    }

    private List<ProtoOption> OptionsOf(object element) => [.. Sorted(optionsOf(element), static option => option.Name)];

    private void Options(object element)
    {
        _lines.Section();
        foreach (ProtoOption option in OptionsOf(element))
        {
            ValueLine($"option {option.Name} = ", option.Value);
            _lines.Append(";");
        }

        _lines.Section();
    }

    /// <summary>A field or an enum constant.</summary>
    private void Numbered(string head, int number, object element, string end = ";")
    {
        _lines.Line(Invariant($"{head} = {number}"));
        List<ProtoOption> options = OptionsOf(element);
        if (options.Count > 1) Listed(" [", options, option => ValueLine($"{option.Name} = ", option.Value), "]");
        if (options is [var only])
        {
            _lines.Append($" [{only.Name} = ");
            Value(only.Value);
            _lines.Append("]");
        }

        _lines.Append(end);
    }

    private void Reserved(IEnumerable<(int First, int Last)> ranges, int max, IEnumerable<string> names)
    {
        foreach ((int first, int last) in Sorted(ranges, static range => range.First)) _lines.Line($"reserved {Range(first, last, max)};");
        foreach (string name in Sorted(names, static name => name)) _lines.Line($"reserved {(file.Edition is null ? Quote(name) : name)};");
    }

    private void Types(IEnumerable<DescriptorProto> messages, IEnumerable<EnumDescriptorProto> enums, string scope)
    {
        _lines.Section();
        foreach (DescriptorProto message in messages)
        {
            Begin($"{Visibility(message)}message {message.Name}");
            MessageBody(message, scope);
        }

        foreach (EnumDescriptorProto type in enums) Enum(type);
    }

    private string Visibility(object type) => file.Visibilities.TryGetValue(type, out string? word) ? $"{word} " : "";

    private void MessageBody(DescriptorProto message, string scope)
    {
        string name = ProtoPool.Join(scope, message.Name);
        HashSet<DescriptorProto> inline = InlineTypes(message, name);
        ILookup<int, FieldDescriptorProto> fields =
            Sorted(message.Field, static field => field.Number).ToLookup(field => pool[field].Oneof is null ? -1 : field.OneofIndex);
        Reserved(message.ReservedRange.Select(range => (range.Start, range.End - 1)), ProtoFile.FieldNumberMax, message.ReservedName);
        Options(message);
        foreach (FieldDescriptorProto field in fields[-1]) Member(field, inline, name);
        _lines.Section();
        foreach (IGrouping<int, FieldDescriptorProto> oneof in fields.Where(static group => group.Key >= 0))
        {
            Begin($"oneof {message.OneofDecl[oneof.Key].Name}");
            Options(message.OneofDecl[oneof.Key]);
            foreach (FieldDescriptorProto field in oneof) Member(field, inline, name);
            _lines.Close("}");
        }

        _lines.Section();
        foreach (DescriptorProto.Types.ExtensionRange range in Sorted(message.ExtensionRange, static range => range.Start))
        {
            _lines.Line($"extensions {Range(range.Start, range.End - 1, ProtoFile.FieldNumberMax)};");
        }

        Types(message.NestedType.Where(nested => !inline.Contains(nested)), message.EnumType, name);
        Extends(message.Extension);
        _lines.Close("}");
    }

    private void Member(FieldDescriptorProto field, HashSet<DescriptorProto> inline, string scope)
    {
        if (pool[field].Message is { IsMapEntry: true, Descriptor: var entry } && inline.Contains(entry))
        {
            Numbered($"map<{TypeOf(entry.Field[0])}, {TypeOf(entry.Field[1])}> {field.Name}", field.Number, field);
        }
        else if (field.Type == FieldType.Group && pool[field].Message is { Descriptor: var group })
        {
            Numbered($"{Label(field)}group {group.Name}", field.Number, field, end: "");
            _lines.Open(" {");
            MessageBody(group, scope);
        }
        else
        {
            Field(field);
        }
    }

    /// <summary>
    /// The nested messages that are printed as part of their field: groups, and map entries. An entry that precedes a declared message
    /// counts in the index of that message.
    /// </summary>
    private HashSet<DescriptorProto> InlineTypes(DescriptorProto message, string name)
    {
        int lastDeclared = KeepsIndexes ? message.NestedType.ToList().FindLastIndex(static nested => nested.Options?.MapEntry != true) : -1;
        HashSet<DescriptorProto> inline = new(ReferenceEqualityComparer.Instance);
        foreach (FieldDescriptorProto declared in message.Field)
        {
            if (pool[declared] is not { Message: { } type } field) continue;
            if (declared.Type == FieldType.Group)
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

    private void Field(FieldDescriptorProto field) => Numbered($"{Label(field)}{TypeOf(field)} {field.Name}", field.Number, field);

    private string Label(FieldDescriptorProto field) => field.Label switch
    {
        FieldLabel.Repeated => "repeated ",
        FieldLabel.Required => "required ",
        _ => field.Proto3Optional || (file.IsProto2 && !field.HasOneofIndex) ? "optional " : "",
    };

    private string TypeOf(FieldDescriptorProto field) =>
        pool[field].Target is not { } type ? ProtoField.Keywords[(int)field.Type] : isNormalized ? $".{type.FullName}" : field.TypeName;

    private void Extends(IEnumerable<FieldDescriptorProto> extensions)
    {
        _lines.Section();
        foreach (IGrouping<string, FieldDescriptorProto> group in Sorted(extensions, static field => field.Number)
            .GroupBy(field => isNormalized ? $".{pool[field].Extendee!.FullName}" : field.Extendee))
        {
            Begin($"extend {group.Key}");
            foreach (FieldDescriptorProto field in group) Field(field);
            _lines.Close("}");
        }
    }

    private void Enum(EnumDescriptorProto type)
    {
        Begin($"{Visibility(type)}enum {type.Name}");
        Reserved(type.ReservedRange.Select(static range => (range.Start, range.End)), int.MaxValue, type.ReservedName);
        Options(type);

        // The first constant is the default, so it keeps its place.
        foreach (EnumValueDescriptorProto constant in Sorted(type.Value.Skip(1), static later => later.Number).Prepend(type.Value[0]))
        {
            Numbered(constant.Name, constant.Number, constant);
        }

        _lines.Close("}");
    }

    private void Service(ServiceDescriptorProto service, string package)
    {
        Begin($"service {service.Name}");
        Options(service);
        foreach (MethodDescriptorProto method in service.Method)
        {
            string head = $"rpc {method.Name} ({Parameter(method.InputType, method.ClientStreaming)})"
                + $" returns ({Parameter(method.OutputType, method.ServerStreaming)})";
            if (optionsOf(method).Count == 0)
            {
                _lines.Line($"{head};");
                continue;
            }

            Begin(head);
            Options(method);
            _lines.Close("}");
        }

        _lines.Close("}");

        string Parameter(string type, bool isStream) =>
            (isStream ? "stream " : "") + (isNormalized ? $".{pool.Resolve(type, package, service.Name).FullName}" : type);
    }
}
