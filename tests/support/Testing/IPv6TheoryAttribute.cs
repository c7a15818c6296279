using System.Net;
using System.Net.NetworkInformation;

namespace KafkaCompatBroker.Testing;

/// <summary>A theory that needs the address ::1, which many containers lack.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class IPv6TheoryAttribute : TheoryAttribute
{
    public IPv6TheoryAttribute()
    {
        var own = IPGlobalProperties.GetIPGlobalProperties().GetUnicastAddresses();
        if (!own.Any(static each => each.Address.Equals(IPAddress.IPv6Loopback))) Skip = "Needs IPv6 on the loopback interface.";
    }
}
