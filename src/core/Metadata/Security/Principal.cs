namespace KafkaCompatBroker.Metadata.Security;

/// <summary>The identity of a connection, for authorization and quotas.</summary>
public sealed record Principal(string Type, string Name)
{
    /// <summary>The type of every authenticated principal.</summary>
    public const string UserType = "User";

    /// <summary>The principal as ACLs write it: TYPE:NAME.</summary>
    public string Text { get; } = $"{Type}:{Name}";

    /// <summary>Whether the client authenticated with a delegation token, in which case it may not request another.</summary>
    public bool IsByToken { get; init; }

    /// <summary>Those of the client's OAuth token. Lists may add more, so rights go by the <see cref="Identity"/>.</summary>
    public GroupSet Groups { get; init; } = GroupSet.Empty;

    /// <summary>Why the token gave no groups although the listener expects some, to follow "the token".</summary>
    public string? GroupsProblem { get; init; }

    /// <summary>The node that has handed its connection over to this user of the console; null for all other clients.</summary>
    public string? IntroducedBy { get; init; }

    public static Principal Anonymous { get; } = new(UserType, "ANONYMOUS");

    public override string ToString() => Text;
}
