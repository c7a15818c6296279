using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Security.Listeners;
using KafkaCompatBroker.Security.Tests.Tls;

namespace KafkaCompatBroker.Security.Tests;

public sealed class NodeProtectionTests
{
    [Fact]
    public void Expiry_and_trust_in_every_authority_of_the_system_are_logged_at_the_start_and_daily()
    {
        string keys = new TestCertificate("node", days: 30).KeyStore;
        BrokerConfig config = BrokerConfig.From(new Dictionary<string, string>
        {
            ["process.roles"] = "controller",
            ["node.id"] = "1",
            ["controller.quorum.voters"] = "1@localhost:9093",
            ["controller.listener.names"] = "CONTROLLER",
            ["listeners"] = "CONTROLLER://localhost:9093",
            ["listener.security.protocol.map"] = "CONTROLLER:SSL",
            ["ssl.keystore.key"] = keys,
            ["ssl.keystore.certificate.chain"] = keys,
            ["ssl.client.auth"] = "required",
        });
        List<string> warnings = [];
        SteppedTime time = new();
        NodeProtection protection = new(config, static () => MetadataImage.Empty, time, new(time), warnings.Add);
        protection.Of(config.Listeners[0]);
        protection.ForControllerConnections();

        using IDisposable watch = protection.WatchCertificates();
        Assert.Contains("CONTROLLER has no truststore", Assert.Single(warnings), StringComparison.Ordinal);
        time.FireAfter(TimeSpan.FromDays(10));
        Assert.Single(warnings, static warning => warning.Contains("CN=node expires on", StringComparison.Ordinal));
    }

    private sealed class SteppedTime : TimeProvider
    {
        private TimeSpan _ahead;
        private Action? _tick;

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + _ahead;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            _tick = () => callback(state);
            return base.CreateTimer(callback, state, dueTime, period);
        }

        public void FireAfter(TimeSpan interval)
        {
            _ahead += interval;
            _tick!();
        }
    }
}
