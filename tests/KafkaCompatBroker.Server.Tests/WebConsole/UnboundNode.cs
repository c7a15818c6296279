using System.Net;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Http;
using KafkaCompatBroker.Metadata.Audit;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Policies;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.RegistryClient;
using KafkaCompatBroker.Security.Listeners;
using KafkaCompatBroker.WebConsole.Access;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.WebConsole.Tests;

/// <summary>A node whose listeners open no sockets, so the test need not listen beyond loopback.</summary>
internal sealed record UnboundNode(BrokerConfig Config, bool HasAuthorizer, ILogger Logger) : IConsoleNode
{
    public AclAuthorizer? Authorizer => HasAuthorizer ? new(new HashSet<string>(), false) : null;

    public IReadOnlyDictionary<string, IPEndPoint> Endpoints => Config.Listeners.ToDictionary(
        static listener => listener.Name, static listener => new IPEndPoint(IPAddress.Parse(listener.Host), listener.Port));

    public IEnumerable<ListenerIdentity> Listeners { get; init; } = [new("PLAINTEXT", ApiListeners.Broker, "PLAINTEXT")];

    public ListenerIdentity? Https => null;

    public GroupLists Groups => GroupLists.None;

    public string ClusterId => "";

    public HttpAuthenticator Authenticator => throw new NotSupportedException();

    public List<(string? User, string? Failure)> Authentications { get; } = [];

    public void AuditAuthentication(HttpService service, IPAddress host, Principal? user, string? failure) =>
        Authentications.Add((user?.Name, failure));

    public void Audit(HttpService service, HttpRequest request, Principal user, AuditedAction action, AuditOutcome outcome) =>
        throw new NotSupportedException();

    public MetadataImage Image => MetadataImage.Empty;

    public bool HasActiveController { get; init; }

    public int? ForeignController => null;

    public bool IsRunning => false;

    public bool HasStarted { get; init; }

    public bool LacksSecuredListener { get; init; }

    public Cluster.ClientMeter ClientMeter => throw new NotSupportedException();

    public IEnumerable<DamagedRecords> FindDamage() => [];

    public Task<long?> FindRemoteBytesAsync(TopicIdPartition partition) => Task.FromResult<long?>(null);

    public SchemaWork SchemaWork => throw new NotSupportedException();

    public RecentWarnings Warnings => throw new NotSupportedException();

    public TimeProvider Time { get; init; } = TimeProvider.System;

    public long MonotonicMs { get; set; }

    public PeerListener ListenerFor(Principal user, IPAddress host) => throw new NotSupportedException();

    public Task<List<PushedMetric>> ReadPushedMetricsAsync(string prefix) => throw new NotSupportedException();
}
