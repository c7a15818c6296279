namespace KafkaCompatBroker.Network.Tests;

/// <summary>The tests of connections again, on the transport of the systems other than Linux.</summary>
public sealed class PortableTransportTests
{
    public sealed class BackPressure : BackPressureTests
    {
        public BackPressure() => TestServer.UsePortableTransport();
    }

    public sealed class FileResponse : FileResponseTests
    {
        public FileResponse() => TestServer.UsePortableTransport();
    }

    public sealed class Frame : FrameTests
    {
        public Frame() => TestServer.UsePortableTransport();
    }

    public sealed class HandshakeLimit : HandshakeLimitTests
    {
        public HandshakeLimit() => TestServer.UsePortableTransport();
    }

    public sealed class IdleMemory : IdleMemoryTests
    {
        public IdleMemory() => TestServer.UsePortableTransport();

        // Two empty pipes and their loops take about 3 KiB; the smallest segment would add 4 KiB.
        protected override int BytesPerConnectionMax => 6144;
    }

    public sealed class Lifetime : LifetimeTests
    {
        public Lifetime() => TestServer.UsePortableTransport();
    }

    public sealed class Order : OrderTests
    {
        public Order() => TestServer.UsePortableTransport();
    }

    public sealed class Unauthenticated : UnauthenticatedTests
    {
        public Unauthenticated() => TestServer.UsePortableTransport();
    }

    public sealed class Transport : TransportTests
    {
        public Transport() => TestServer.UsePortableTransport();

        [Fact]
        public async Task The_server_of_these_tests_has_no_readiness_loops()
        {
            await using TestServer server = new(TestServer.Echo);
            Assert.Empty(server.Network.Threads);
        }
    }
}
