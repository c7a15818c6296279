namespace KafkaCompatBroker.Compatibility.Tests.Fixtures;

internal sealed class RootFactAttribute : FactAttribute
{
    public RootFactAttribute() =>
        Skip = Environment.IsPrivilegedProcess && Requirements.OnPath("setpriv") ? null : "changing the user needs root and setpriv";
}
