using System.Net;
using KafkaCompatBroker.Metadata.Audit;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Broker.Serving;

/// <summary>Receives what the audit log may record. Called from any thread; no method waits for the log.</summary>
public interface IAuditLog
{
    /// <summary>Whether <see cref="OnHandled"/> needs the requests of an API.</summary>
    bool Observes(ApiKey api);

    /// <summary>The authorized part of a request has been handled. The response is null for a produce with acks=0.</summary>
    void OnHandled(RequestContext context, IMessage request, IMessage? response);

    /// <summary>The records of a controller command are committed. The client is null when a node acted by itself.</summary>
    void OnCommitted(RequestContext? client, MetadataImage before, IReadOnlyList<IMessage> records);

    /// <summary>This node has made a change by itself that is no metadata record.</summary>
    void OnOwnChange(AuditedAction change);

    /// <summary>An ACL or a topic rule has refused a request, or a part of it.</summary>
    void OnRefused(RequestContext context, AuditedAction action, bool isByRule);

    /// <summary>A request over HTTP has made a change, or was refused.</summary>
    void OnHttpRequest(Principal principal, IPAddress host, string listener, AuditedAction action, AuditOutcome outcome);

    /// <summary>A client has authenticated, or has failed to for the given reason; the principal is then only what it claimed.</summary>
    void OnAuthentication(EndPoint remote, string listener, string? clientId, string? mechanism, Principal? principal, string? failure);
}
