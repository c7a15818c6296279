namespace KafkaCompatBroker.Schemas.Protobuf;

/// <summary>A package or a message, with the names that are declared directly in it.</summary>
internal sealed class ProtoScope(string fullName, ProtoScope? outer)
{
    public string FullName => fullName;

    public ProtoScope? Outer => outer;

    public HashSet<string> Types { get; } = [];

    public HashSet<string> Packages { get; } = [];
}

/// <summary>The scopes of a pool. They are linked, so that a search from the inside outwards builds no name on its way.</summary>
internal sealed class ProtoScopes(WorkBudget budget)
{
    private readonly Dictionary<string, ProtoScope> _byName = new() { [""] = new("", null) };

    public void AddType(string fullName) => Of(OuterName(fullName)).Types.Add(LastPart(fullName));

    public void AddPackage(string package)
    {
        foreach (ProtoScope scope in Outwards(package)) scope.Outer?.Packages.Add(LastPart(scope.FullName));
    }

    /// <summary>A scope and all that enclose it, the innermost first.</summary>
    public IEnumerable<ProtoScope> Outwards(string fullName)
    {
        for (ProtoScope? scope = Of(fullName); scope is not null; scope = scope.Outer)
        {
            budget.Charge();
            yield return scope;
        }
    }

    private static string OuterName(string fullName) => fullName[..Math.Max(0, fullName.LastIndexOf('.'))];

    private static string LastPart(string fullName) => fullName[(fullName.LastIndexOf('.') + 1)..];

    private ProtoScope Of(string fullName) =>
        _byName.GetValueOrDefault(fullName) ?? (_byName[fullName] = new(fullName, Of(OuterName(fullName))));
}
