using System.Net;
using System.Net.Sockets;

namespace KafkaCompatBroker.Network.Tests;

public sealed class ListenerAddressTests
{
    [Theory]
    [InlineData("fd00::1", "fd00::1")]
    [InlineData("fd00::1 10.0.0.1 10.0.0.2", "10.0.0.1")]
    public void A_listener_on_the_machines_own_name_binds_an_address_of_that_name(string ofName, string bound)
    {
        // As .NET answers for the machine's own name: if the resolver has an answer, the addresses of all interfaces follow it.
        IPAddress[] Resolve(string host, AddressFamily family)
        {
            IEnumerable<IPAddress> Parse(string addresses) => addresses.Split(' ').Select(IPAddress.Parse)
                .Where(address => family == AddressFamily.Unspecified || address.AddressFamily == family);
            return Parse(ofName).Any() ? [.. Parse(ofName), .. Parse("172.17.0.1")]
                : throw new SocketException((int)SocketError.HostNotFound);
        }

        Assert.Equal(IPAddress.Parse(bound), ListeningSockets.FirstAddressOf("machine", Resolve));
    }
}
