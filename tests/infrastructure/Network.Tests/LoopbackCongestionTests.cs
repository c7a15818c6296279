using System.Net;
using System.Net.Sockets;
using System.Text;
using KafkaCompatBroker.Network.Sockets;

namespace KafkaCompatBroker.Network.Tests;

public sealed class LoopbackCongestionTests
{
    [Theory]
    [InlineData("127.0.0.1", true)]
    [InlineData("::1", true)]
    [InlineData("::ffff:127.0.0.1", true)]
    [InlineData("::", false)]
    [InlineData("192.0.2.1", false)]
    public void Only_loopback_leaves_the_congestion_control_of_the_system(string address, bool isChanged)
    {
        using Socket socket = new(SocketType.Stream, ProtocolType.Tcp);
        string ofSystem = ControlOf(socket);

        LoopbackCongestion.UseReno(socket, IPAddress.Parse(address));

        Assert.Equal(isChanged ? "reno" : ofSystem, ControlOf(socket));
    }

    private static string ControlOf(Socket socket)
    {
        const int TcpCongestion = 13;
        byte[] name = new byte[16];
        socket.GetRawSocketOption((int)SocketOptionLevel.Tcp, TcpCongestion, name);
        return Encoding.ASCII.GetString(name).TrimEnd('\0');
    }
}
