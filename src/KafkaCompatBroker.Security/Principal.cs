namespace KafkaCompatBroker.Security;

/// <summary>Who a connection acts for, as authorization and quotas see it.</summary>
public sealed record Principal(string Type, string Name)
{
    /// <summary>The type of everybody who logs in.</summary>
    public const string UserType = "User";

    /// <summary>Type and name as ACLs have them.</summary>
    public string Text { get; } = $"{Type}:{Name}";

    /// <summary>He has logged in by a delegation token, with which he may ask for no other.</summary>
    public bool IsByToken { get; init; }

    public static Principal Anonymous { get; } = new(UserType, "ANONYMOUS");

    public override string ToString() => Text;
}
