using Google.Protobuf.Reflection;
using KafkaCompatBroker.Schemas.Values;

namespace KafkaCompatBroker.Schemas.Protobuf;

/// <summary>The types of a file and of all that it imports. Adding a file resolves its type names and checks its declarations.</summary>
internal sealed class ProtoPool(IReadOnlyDictionary<string, ProtoFile> references, WorkBudget budget)
{
    /// <summary>A scope is repeated in the full name of all that it holds.</summary>
    private const int NameLengthMax = 500;

    private readonly Dictionary<string, ProtoType> _types = [];
    private readonly ProtoScopes _scopes = new(budget);
    private readonly Dictionary<string, ProtoField> _extensions = [];
    private readonly Dictionary<FieldDescriptorProto, ProtoField> _fields = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<string, bool> _isImportComplete = [];
    private bool _skipsMissingImports;

    public WorkBudget Budget => budget;

    public ProtoField this[FieldDescriptorProto descriptor] => _fields[descriptor];

    public ProtoMessage? FindMessage(string fullName) => _types.GetValueOrDefault(fullName) as ProtoMessage;

    public Dictionary<string, ProtoMessage> ListMessages() =>
        _types.Values.OfType<ProtoMessage>().ToDictionary(message => message.FullName);

    public static string Join(string scope, string name) => scope == "" ? name : $"{scope}.{name}";

    /// <summary>Returns the messages of the file, each before those nested in it.</summary>
    public List<ProtoMessage> Add(ProtoFile file, SchemaOrigin origin, int depth = 0)
    {
        foreach (string path in file.Descriptor.Dependency) Import(path, depth + 1);
        foreach (string path in file.OptionImports) Import(path, depth + 1, isOptional: true);
        string package = file.Descriptor.Package;
        if (package.Length > NameLengthMax) throw new InvalidSchemaException($"The package has more than {NameLengthMax} characters.");
        _scopes.AddPackage(package);
        List<ProtoMessage> messages = [];
        foreach ((int index, DescriptorProto message) in file.Descriptor.MessageType.Index())
        {
            Declare(file, package, message, [index], messages);
        }

        foreach (EnumDescriptorProto type in file.Descriptor.EnumType) Declare(package, type);
        foreach (ProtoMessage message in messages) AddFields(message);
        foreach (ProtoMessage message in messages) AddExtensions(file, message.FullName, message.Descriptor.Extension);
        AddExtensions(file, package, file.Descriptor.Extension);
        if (origin == SchemaOrigin.Stored) return messages;

        // Other registries accept these faults, and records can be read despite them.
        messages.ForEach(CheckReserved);
        foreach (EnumDescriptorProto type in messages.SelectMany(message => message.Descriptor.EnumType).Concat(file.Descriptor.EnumType))
        {
            CheckNumbers(file, type);
        }

        return messages;
    }

    /// <summary>
    /// A reference may have another name than the import that it stands for. So if an import has no file and a reference has no import,
    /// all references are added.
    /// </summary>
    public void ImportRenamed(ProtoFile root)
    {
        HashSet<string> imported = [.. references.Values.Append(root).SelectMany(static file => file.Descriptor.Dependency)];
        if (references.Keys.All(imported.Contains) || imported.All(path => Find(path) is not null)) return;
        _skipsMissingImports = true;
        foreach (string name in references.Keys) Import(name);
    }

    public void Import(string path, int depth = 0, bool isOptional = false)
    {
        if (!_isImportComplete.TryAdd(path, false))
        {
            if (_isImportComplete[path]) return;
            throw new InvalidSchemaException($"The file \"{Excerpt.Of(path)}\" imports itself.");
        }

        if (depth > SchemaLimits.Depth) throw new InvalidSchemaException($"The imports are more than {SchemaLimits.Depth} levels deep.");
        if (Find(path) is { } file)
        {
            Add(file, SchemaOrigin.Stored, depth);
        }
        else if (!isOptional && !_skipsMissingImports)
        {
            throw new InvalidSchemaException(
                $"The import \"{Excerpt.Of(path)}\" is not built in. Register it under a subject, and add a reference with that name.");
        }

        _isImportComplete[path] = true;
    }

    /// <summary>Looks for the first part of the name from the innermost scope outwards, as the compiler does.</summary>
    public ProtoType Resolve(string name, string scope, string user)
    {
        string first = name.Split('.', 2)[0];
        string? fullName = first == "" ? name[Math.Min(1, name.Length)..] : _scopes.Outwards(scope)
            .Where(outer => outer.Types.Contains(first) || (first != name && outer.Packages.Contains(first)))
            .Select(outer => Join(outer.FullName, name)).FirstOrDefault();
        return _types.GetValueOrDefault(fullName ?? "") ?? throw new InvalidSchemaException(
            $"The type '{Excerpt.Of(name)}' of '{Excerpt.Of(user)}' is not defined. Define it, or import the file that has it.");
    }

    public ProtoField? FindExtension(string name, string scope)
    {
        if (name.StartsWith('.')) return _extensions.GetValueOrDefault(name[1..]);
        foreach (ProtoScope outer in _scopes.Outwards(scope))
        {
            budget.Charge((outer.FullName.Length + name.Length) / 32);
            if (_extensions.TryGetValue(Join(outer.FullName, name), out ProtoField? field)) return field;
        }

        return null;
    }

    private ProtoFile? Find(string path) => references.GetValueOrDefault(path) ?? BuiltInFiles.Find(path);

    private static string FullNameOf(string scope, string name)
    {
        if (name == "" || char.IsAsciiDigit(name[0]) || !name.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter == '_'))
        {
            throw new InvalidSchemaException($"'{Excerpt.Of(name)}' is not a valid name.");
        }

        return scope.Length + name.Length < NameLengthMax ? Join(scope, name)
            : throw new InvalidSchemaException($"The full name of '{Excerpt.Of(name)}' has more than {NameLengthMax} characters.");
    }

    private void Declare(ProtoType type)
    {
        if (!_types.TryAdd(type.FullName, type)) throw new InvalidSchemaException($"The type '{type}' is defined twice.");
        budget.Charge(8 + type.FullName.Length / 32);
        _scopes.AddType(type.FullName);
    }

    private ProtoMessage Declare(ProtoFile file, string scope, DescriptorProto descriptor, int[] indexes, List<ProtoMessage> messages)
    {
        ProtoMessage message = new(FullNameOf(scope, descriptor.Name), file, descriptor, indexes);
        Declare(message);
        messages.Add(message);
        foreach ((int index, DescriptorProto nested) in descriptor.NestedType.Index())
        {
            message.Nested.Add(Declare(file, message.FullName, nested, [.. indexes, index], messages));
        }

        foreach (EnumDescriptorProto type in descriptor.EnumType) Declare(message.FullName, type);
        return message;
    }

    private void Declare(string scope, EnumDescriptorProto descriptor)
    {
        ProtoEnum type = new(FullNameOf(scope, descriptor.Name));
        Declare(type);
        if (descriptor.Value.Count == 0) throw new InvalidSchemaException($"The enum '{type}' has no constant.");
        foreach (EnumValueDescriptorProto constant in descriptor.Value)
        {
            string name = FullNameOf("", constant.Name);
            if (!type.Numbers.TryAdd(name, constant.Number)) throw new InvalidSchemaException($"The enum '{type}' has '{name}' twice.");
            type.Names.TryAdd(constant.Number, name);
        }
    }

    private static void CheckNumbers(ProtoFile file, EnumDescriptorProto type)
    {
        bool isOpen = !file.IsProto2 && file.FeatureOf(type, "enum_type") != "CLOSED";
        if (isOpen && type.Value[0].Number != 0) throw new InvalidSchemaException($"The first constant of '{type.Name}' must be 0.");
        if (type.Options?.AllowAlias != true && type.Value.DistinctBy(static constant => constant.Number).Count() < type.Value.Count)
        {
            throw new InvalidSchemaException($"The enum '{type.Name}' uses a number twice. Change it, or set allow_alias.");
        }
    }

    private void AddFields(ProtoMessage message)
    {
        DescriptorProto descriptor = message.Descriptor;
        foreach (OneofDescriptorProto oneof in descriptor.OneofDecl) FullNameOf("", oneof.Name);
        foreach (FieldDescriptorProto declared in descriptor.Field)
        {
            ProtoField field = Link(message.File, message.FullName, declared, descriptor);
            if (!message.FieldsByName.TryAdd(field.Name, field)) throw Reject(field, "is declared twice");
            if (!message.Fields.TryAdd(field.Number, field))
            {
                throw Reject(field, $"has the number {field.Number}, which '{message.Fields[field.Number].Name}' has too");
            }

            if (!field.HasPresence) message.ImplicitFields.Add(field);
            if (field.IsRequired) message.RequiredFields.Add(field);
        }

        foreach (ProtoField field in message.Fields.Values) message.FieldsByName.TryAdd(field.JsonName, field);
        if (message.IsMapEntry && (message.Fields.Count != 2 || message.Fields.GetValueOrDefault(2) is not { IsRepeated: false }
            || message.Fields.GetValueOrDefault(1) is not
            { IsRepeated: false, Target: null, Type: not (FieldType.Float or FieldType.Double or FieldType.Bytes) }))
        {
            throw new InvalidSchemaException($"The map of '{message}' needs a value, and a key that is an integer, a bool or a string.");
        }
    }

    private static void CheckReserved(ProtoMessage message)
    {
        if (message.Descriptor.ReservedName.FirstOrDefault(message.FieldsByName.ContainsKey) is { } name)
        {
            throw Reject(message.FieldsByName[name], "has a reserved name");
        }

        List<int> numbers = [.. message.Fields.Keys.Order()];
        foreach (DescriptorProto.Types.ReservedRange range in message.Descriptor.ReservedRange)
        {
            int found = numbers.BinarySearch(range.Start);
            int first = found < 0 ? ~found : found;
            if (first < numbers.Count && numbers[first] < range.End) throw Reject(message.Fields[numbers[first]], "has a reserved number");
        }
    }

    private void AddExtensions(ProtoFile file, string scope, IEnumerable<FieldDescriptorProto> extensions)
    {
        foreach (ProtoField field in extensions.Select(extension => Link(file, scope, extension, owner: null)))
        {
            if (field.Extendee is null) throw Reject(field, "must extend a message");
            if (!_extensions.TryAdd(field.FullName, field)) throw Reject(field, "is declared twice");
            field.Extendee.Extensions.TryAdd(field.Number, field);
        }
    }

    private ProtoField Link(ProtoFile file, string scope, FieldDescriptorProto declared, DescriptorProto? owner)
    {
        string name = FullNameOf(scope, declared.Name);
        budget.Charge(4 + name.Length / 32);
        ProtoType? target = declared.HasTypeName ? Resolve(declared.TypeName, scope, name) : null;
        bool isInOneof = declared.HasOneofIndex && !declared.Proto3Optional;
        ProtoField field = new(declared, name, target, file, isInMap: owner?.Options?.MapEntry == true)
        {
            Oneof = isInOneof ? owner?.OneofDecl.ElementAtOrDefault(declared.OneofIndex)?.Name : null,
            Extendee = owner is null ? Resolve(declared.Extendee, scope, name) as ProtoMessage : null,
        };
        if (isInOneof && field.Oneof is null) throw Reject(field, "is in a oneof that does not exist");
        if (target is null && ProtoField.Keywords.ElementAtOrDefault((int)field.Type) is null or "") throw Reject(field, "has no type");
        if (field.Number is < 1 or > ProtoFile.FieldNumberMax or (>= 19_000 and <= 19_999))
        {
            throw Reject(field, $"needs a number from 1 to {ProtoFile.FieldNumberMax}, other than 19000 to 19999");
        }

        if (file.IsProto3 && (field.IsRequired || declared.HasDefaultValue || field.Type == FieldType.Group))
        {
            throw Reject(field, "is required, has a default or is a group, none of which proto3 allows");
        }

        if (file.Edition is not null && (declared.Label == FieldLabel.Required || declared.Type == FieldType.Group))
        {
            throw Reject(field, "has the label required or is a group. In editions, use the features field_presence and message_encoding");
        }

        return _fields[declared] = field;
    }

    private static InvalidSchemaException Reject(ProtoField field, string problem) => new($"The field '{field.FullName}' {problem}.");
}
