using System.Text;
using Google.Protobuf.Collections;
using Google.Protobuf.Reflection;
using static System.FormattableString;

namespace KafkaCompatBroker.Schemas.Protobuf.Text;

/// <summary>Parses proto2, proto3 and editions into a descriptor whose type names are not resolved yet.</summary>
internal sealed class ProtoParser
{
    /// <summary>The limit of the Protobuf compiler.</summary>
    private const int NestingMax = 31;

    private readonly ProtoTokens _tokens;
    private readonly ProtoFile _file = new(new FileDescriptorProto());
    private int _depth;

    private ProtoParser(string text, WorkBudget budget) => _tokens = new ProtoTokens(text, budget);

    private bool IsAfter2023 => _file.Edition is not (null or "2023");

    public static ProtoFile Parse(string text, WorkBudget budget)
    {
        ProtoParser parser = new(text, budget);
        parser.Syntax();
        while (parser._tokens.Current != "") parser.Declaration(parser._file.Descriptor);
        return parser._file;
    }

    private void Syntax()
    {
        if (_tokens.Current == "") throw new InvalidSchemaException("The schema is empty.");
        if (_tokens.Skip("edition"))
        {
            _tokens.Expect("=");
            _file.Descriptor.Syntax = ProtoEditions.Syntax;
            _file.Edition = String();
            if (!ProtoEditions.Names.Contains(_file.Edition)) throw _tokens.Reject(ProtoEditions.Unsupported);
            _tokens.Expect(";");
            return;
        }

        if (!_tokens.Skip("syntax")) return;
        _tokens.Expect("=");
        _file.Descriptor.Syntax = String();
        if (_file.Descriptor.Syntax is not ("proto2" or "proto3")) throw _tokens.Reject("The syntax must be \"proto2\" or \"proto3\"");
        _tokens.Expect(";");
    }

    private void Declaration(FileDescriptorProto file)
    {
        if (_tokens.Skip(";") || Option(file) || Type(file.MessageType, file.EnumType)) return;
        if (_tokens.Skip("service")) file.Service.Add(Service());
        else if (_tokens.Skip("extend")) Extend(file.Extension);
        else if (_tokens.Skip("import")) Import(file);
        else if (!file.HasPackage && _tokens.Skip("package")) file.Package = Terminated(_tokens.QualifiedName().TrimStart('.'));
        else throw _tokens.Expected("a message, an enum, a service, an import or an option");
    }

    private bool Type(RepeatedField<DescriptorProto> messages, RepeatedField<EnumDescriptorProto> enums)
    {
        string? visibility = IsAfter2023 && _tokens.Current is "export" or "local" && _tokens.Peek() is "message" or "enum"
            ? _tokens.Identifier() : null;
        bool isMessage = _tokens.Skip("message");
        if (isMessage) messages.Add(Message(_tokens.Identifier()));
        else if (_tokens.Skip("enum")) enums.Add(Enum());
        else return false;
        if (visibility is not null) _file.Visibilities[isMessage ? messages[^1] : enums[^1]] = visibility;
        return true;
    }

    private void Import(FileDescriptorProto file)
    {
        if (IsAfter2023 && _tokens.Skip("option"))
        {
            _file.OptionImports.Add(Terminated(String()));
            return;
        }

        if (_tokens.Skip("public")) file.PublicDependency.Add(file.Dependency.Count);
        else _tokens.Skip("weak");
        file.Dependency.Add(Terminated(String()));
    }

    private DescriptorProto Message(string name)
    {
        if (++_depth > NestingMax) throw _tokens.Reject($"Messages are nested more than {NestingMax} levels deep");
        DescriptorProto message = new() { Name = name };

        // Map entries follow the declared messages, because Confluent's message indexes count only those in a text.
        List<DescriptorProto> entries = [];
        Block(message, () =>
        {
            if (Type(message.NestedType, message.EnumType)) return;
            if (_tokens.Skip("oneof")) Oneof(message);
            else if (_tokens.Skip("extend")) Extend(message.Extension);
            else if (_tokens.Skip("extensions")) ExtensionRanges(message);
            else if (_tokens.Skip("reserved")) Reserved(message);
            else if (_tokens.Current == "map" && _tokens.Peek() == "<") message.Field.Add(Map(entries));
            else message.Field.Add(Field(Label(), message));
        });
        message.NestedType.AddRange(entries);
        if (Flag(message, "map_entry") is { } isEntry) message.Options = new MessageOptions { MapEntry = isEntry };
        HashSet<string> names = [.. message.Field.Select(field => field.Name), .. message.OneofDecl.Select(oneof => oneof.Name)];

        // A repeated name is refused later. Here each repetition would need a longer prefix.
        foreach (FieldDescriptorProto field in message.Field.Where(static field => field.Proto3Optional).DistinctBy(field => field.Name))
        {
            string oneof = field.Name[0] == '_' ? field.Name : $"_{field.Name}";
            while (!names.Add(oneof)) oneof = $"X{oneof}";
            field.OneofIndex = message.OneofDecl.Count;
            message.OneofDecl.Add(new OneofDescriptorProto { Name = oneof });
        }

        _depth--;
        return message;
    }

    private FieldDescriptorProto Label()
    {
        if (_tokens.Skip("repeated")) return new() { Label = FieldLabel.Repeated };
        if (_file.Edition is not null && _tokens.Current is "optional" or "required")
        {
            throw _tokens.Reject($"Editions have no label {_tokens.Current}. Use the feature field_presence");
        }

        if (_tokens.Skip("required")) return new() { Label = FieldLabel.Required };
        FieldDescriptorProto field = new() { Label = FieldLabel.Optional };
        bool isOptional = _tokens.Skip("optional");
        if (isOptional && _file.IsProto3) field.Proto3Optional = true;
        return isOptional || !_file.IsProto2
            ? field : throw _tokens.Expected("optional, required or repeated (or begin the schema with syntax = \"proto3\";)");
    }

    private FieldDescriptorProto Field(FieldDescriptorProto field, DescriptorProto? owner)
    {
        if (owner is null || !_file.IsProto2 || !_tokens.Skip("group")) return Terminated(NameAndNumber(Typed(field)));
        NameAndNumber(field);
        field.Type = FieldType.Group;
        field.TypeName = field.Name;
        field.Name = field.Name.ToLowerInvariant();
        owner.NestedType.Add(Message(field.TypeName));
        return field;
    }

    private FieldDescriptorProto Typed(FieldDescriptorProto field)
    {
        string type = _tokens.QualifiedName();
        if (Array.IndexOf(ProtoField.Keywords, type) is > 0 and var scalar) field.Type = (FieldType)scalar;
        else field.TypeName = type;
        return field;
    }

    private FieldDescriptorProto NameAndNumber(FieldDescriptorProto field)
    {
        field.Name = _tokens.Identifier();
        _tokens.Expect("=");
        field.Number = _tokens.Integer();
        BracketedOptions(field);
        if (Flag(field, "packed") is { } isPacked) field.Options = new FieldOptions { Packed = isPacked };
        if (ValueOf(field, "json_name") is OptionValue.Quoted jsonName) field.JsonName = Encoding.UTF8.GetString(jsonName.Bytes);
        if (ValueOf(field, "default") is not { } value) return field;
        field.DefaultValue = value switch
        {
            OptionValue.Quoted quoted when field.Type == FieldType.Bytes => ProtoStrings.Escape(quoted.Bytes, keepsUnicode: false),
            OptionValue.Quoted quoted when field.Type == FieldType.String => Encoding.UTF8.GetString(quoted.Bytes),
            OptionValue.Word word when field.Type is not (FieldType.Bytes or FieldType.String) =>
                ProtoTokens.ParseInteger(word.Text) is { } number ? Invariant($"{number}") : word.Text,
            _ => throw _tokens.Reject("The default does not match the type of the field"),
        };
        return field;
    }

    private FieldDescriptorProto Map(List<DescriptorProto> entries)
    {
        _tokens.Expect("map");
        _tokens.Expect("<");
        FieldDescriptorProto key = Typed(new() { Name = "key", Number = 1, Label = FieldLabel.Optional });
        _tokens.Expect(",");
        FieldDescriptorProto value = Typed(new() { Name = "value", Number = 2, Label = FieldLabel.Optional });
        _tokens.Expect(">");
        FieldDescriptorProto field = Terminated(NameAndNumber(new() { Label = FieldLabel.Repeated }));
        field.TypeName = ProtoFile.EntryNameOf(field.Name);
        DescriptorProto entry = new() { Name = field.TypeName, Field = { key, value }, Options = new MessageOptions { MapEntry = true } };
        _file.AddOption(entry, new ProtoOption("map_entry", new OptionValue.Word("true")));
        entries.Add(entry);
        return field;
    }

    private void Oneof(DescriptorProto message)
    {
        OneofDescriptorProto oneof = new() { Name = _tokens.Identifier() };
        int before = message.Field.Count;
        Block(oneof, () => message.Field.Add(Field(new() { Label = FieldLabel.Optional, OneofIndex = message.OneofDecl.Count }, message)));
        message.OneofDecl.Add(message.Field.Count > before ? oneof : throw _tokens.Reject("The oneof before this place has no field"));
    }

    private void Extend(RepeatedField<FieldDescriptorProto> extensions)
    {
        string extendee = _tokens.QualifiedName();
        _tokens.Expect("{");
        while (!_tokens.Skip("}"))
        {
            if (_tokens.Skip(";")) continue;
            extensions.Add(Field(Label(), owner: null));
            extensions[^1].Extendee = extendee;
        }
    }

    private void ExtensionRanges(DescriptorProto message)
    {
        Ranges(ProtoFile.FieldNumberMax, (first, last) => message.ExtensionRange.Add(
            new DescriptorProto.Types.ExtensionRange { Start = first, End = last + 1 }));
        BracketedOptions(new object());
        _tokens.Expect(";");
    }

    private void Reserved(DescriptorProto message) => Reserved(message.ReservedName, ProtoFile.FieldNumberMax, (first, last) =>
        message.ReservedRange.Add(new DescriptorProto.Types.ReservedRange { Start = first, End = last + 1 }));

    private void Reserved(RepeatedField<string> names, int max, Action<int, int> addRange)
    {
        if (_file.Edition is null && _tokens.IsString) CommaSeparated(() => names.Add(String()));
        else if (_file.Edition is not null && _tokens.IsIdentifier) CommaSeparated(() => names.Add(_tokens.Identifier()));
        else Ranges(max, addRange);
        _tokens.Expect(";");
    }

    private void Ranges(int max, Action<int, int> add) => CommaSeparated(() =>
    {
        int first = _tokens.Integer();
        int last = !_tokens.Skip("to") ? first : _tokens.Skip("max") ? max : _tokens.Integer();
        add(first, first <= last && last <= max ? last : throw _tokens.Reject("The range before this place is empty or too large"));
    });

    private EnumDescriptorProto Enum()
    {
        EnumDescriptorProto type = new() { Name = _tokens.Identifier() };
        Block(type, () =>
        {
            if (_tokens.Skip("reserved"))
            {
                Reserved(type.ReservedName, int.MaxValue, (first, last) =>
                    type.ReservedRange.Add(new EnumDescriptorProto.Types.EnumReservedRange { Start = first, End = last }));
                return;
            }

            EnumValueDescriptorProto constant = new() { Name = _tokens.Identifier() };
            _tokens.Expect("=");
            constant.Number = _tokens.Integer();
            BracketedOptions(constant);
            type.Value.Add(Terminated(constant));
        });
        if (Flag(type, "allow_alias") is { } allowsAlias) type.Options = new EnumOptions { AllowAlias = allowsAlias };
        return type;
    }

    private ServiceDescriptorProto Service()
    {
        ServiceDescriptorProto service = new() { Name = _tokens.Identifier() };
        Block(service, () =>
        {
            _tokens.Expect("rpc");
            MethodDescriptorProto method = new() { Name = _tokens.Identifier() };
            method.InputType = Parameter(() => method.ClientStreaming = true);
            _tokens.Expect("returns");
            method.OutputType = Parameter(() => method.ServerStreaming = true);
            if (!_tokens.Skip(";")) Block(method, () => throw _tokens.Expected("an option"));
            service.Method.Add(method);
        });
        return service;
    }

    private string Parameter(Action setStreaming)
    {
        _tokens.Expect("(");
        if (_tokens.Skip("stream")) setStreaming();
        string type = _tokens.QualifiedName();
        _tokens.Expect(")");
        return type;
    }

    private void Block(object element, Action statement)
    {
        _tokens.Expect("{");
        while (!_tokens.Skip("}"))
        {
            if (_tokens.Current == "") throw _tokens.Expected("'}'");
            if (!_tokens.Skip(";") && !Option(element)) statement();
        }
    }

    private bool Option(object element)
    {
        if (!_tokens.Skip("option")) return false;
        _file.AddOption(element, Terminated(OptionParser.Parse(_tokens)));
        return true;
    }

    private void BracketedOptions(object element)
    {
        if (!_tokens.Skip("[")) return;
        CommaSeparated(() => _file.AddOption(element, OptionParser.Parse(_tokens)));
        _tokens.Expect("]");
    }

    private void CommaSeparated(Action item)
    {
        item();
        while (_tokens.Skip(",")) item();
    }

    private OptionValue? ValueOf(object element, string name) =>
        _file.OptionsOf(element).LastOrDefault(option => option.Name == name)?.Value;

    private bool? Flag(object element, string name) => ValueOf(element, name) switch
    {
        null => null,
        OptionValue.Word { Text: "true" or "false" } word => word.Text == "true",
        _ => throw _tokens.Reject($"The option {name} before this place must be true or false"),
    };

    private string String() => Encoding.UTF8.GetString(_tokens.String());

    private T Terminated<T>(T value)
    {
        _tokens.Expect(";");
        return value;
    }
}
