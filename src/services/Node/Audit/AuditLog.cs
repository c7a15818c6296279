using System.Collections.Concurrent;
using System.Net;
using System.Text;
using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Audit;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Policies;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Node.Audit;

/// <summary>The audit log of a node: one JSON line for each change, authentication, refusal and first access. Thread-safe.</summary>
internal sealed partial class AuditLog : IAuditLog
{
    private const string Success = "success";
    private const string Work = "writing of the audit log";
    private const int AccessesMax = 200_000;
    private const int MinutesPerAccessLine = 60;

    private readonly AuditEvents _events;
    private readonly AuditWriter _writer;
    private readonly RepeatedLines _repeated;
    private readonly Func<MetadataImage> _image;
    private readonly ITimer _timer;
    private readonly Lock _flushing = new();
    private readonly ConcurrentDictionary<Access, bool> _accesses = new();
    private volatile GroupLists _lists = GroupLists.None;
    private int _accessCount;
    private int _minutes;

    public AuditLog(AuditEvents events, AuditWriter writer, Func<MetadataImage> image, TimeProvider time)
    {
        _events = events;
        _writer = writer;
        _repeated = new(writer);
        _image = image;
        _timer = Supervisor.Current.StartTimer(time, OnMinute, TimeSpan.FromMinutes(1), TimeSpan.FromMinutes(1));
    }

    private IReadOnlyDictionary<string, string> Properties { get; init; } = new Dictionary<string, string>();

    /// <summary>Returns null when the audit log is off.</summary>
    /// <param name="image">The newest image, for the names of topics.</param>
    /// <param name="loggers">Without the node's levels and rate limits, which must not drop audit lines.</param>
    /// <exception cref="BrokerStartException">The file cannot be opened.</exception>
    public static AuditLog? Open(BrokerConfig config, Func<MetadataImage> image, TimeProvider time, ILoggerFactory loggers)
    {
        AuditConfig audit = config.Observation.Audit;
        if (audit.Events == AuditEvents.None) return null;
        ILogger logger = loggers.CreateLogger(AuditConfig.LoggerName);
        RollingFile? file = audit.File is null ? null : new(audit.File, audit.FileBytes, audit.RolledFiles) { IsHiddenFromOthers = true };
        if (file?.Append([]) is { } problem) throw new BrokerStartException($"{AuditConfig.FileProperty}: {problem}");
        FailingWork failing = FailingWork.OfNode;
        return new(audit.Events, new(config.NodeId, time, Write), image, time) { Properties = config.Resolver.StaticConfigs };

        bool Write(byte[] line)
        {
            if (file is null)
            {
                string text = Encoding.UTF8.GetString(line.AsSpan(..^1));
                Line(logger, text);
            }
            else if (file.Append(line) is { } failure)
            {
                if (failing.Note(Work, "", $"{AuditConfig.FileProperty} cannot be written")) CannotWrite(logger, failure);
                return false;
            }

            failing.Forget(Work);
            return true;
        }
    }

    public bool Observes(ApiKey api) => RequestAudit.IsAccess(api)
        ? Has(AuditEvents.Access)
        : (Has(AuditEvents.Changes) && RequestAudit.HasChanges(api)) || (Has(AuditEvents.Refusals) && RequestAudit.HasViolations(api));

    public void OnHandled(RequestContext context, IMessage request, IMessage? response)
    {
        if (RequestAudit.IsAccess(context.ApiKey))
        {
            if (context.IsOfFollower || context.Listener.Kind != ApiListeners.Broker) return;
            RequestAudit.FindAccess(request, response, (Log: this, Context: context),
                static (state, isWrite, name, id) => state.Log.OnAccess(state.Context, isWrite, name, id));
            return;
        }

        if (Has(AuditEvents.Changes)) AddChanges(context, RequestAudit.Changes(request, response, _image()));
        foreach ((string resource, string? reason) in RequestAudit.Violations(response))
        {
            OnRefused(context, new(context.ApiKey.ToString(), resource, ("reason", reason)), isByRule: true);
        }
    }

    public void OnCommitted(RequestContext? client, MetadataImage before, IReadOnlyList<IMessage> records)
    {
        if (Has(AuditEvents.Changes)) AddChanges(client, MetadataAudit.Describe(before, records, client?.ApiKey));
    }

    public void OnOwnChange(AuditedAction change)
    {
        if (Has(AuditEvents.Changes)) AddChanges(client: null, [change]);
    }

    public void OnRefused(RequestContext context, AuditedAction action, bool isByRule)
    {
        if (!Has(AuditEvents.Refusals)) return;
        _repeated.Add(new("refusal", ActorOf(context), action, isByRule ? "policy-violation" : "denied"));
    }

    public void OnHttpRequest(Principal principal, IPAddress host, string listener, AuditedAction action, AuditOutcome outcome)
    {
        AuditActor actor = new(principal.Text, ClientAddress.Of(host).Text, listener, ClientId: null);
        if (outcome == AuditOutcome.Denied)
        {
            if (Has(AuditEvents.Refusals)) _repeated.Add(new("refusal", actor, action, "denied"));
        }
        else if (Has(AuditEvents.Changes))
        {
            _writer.Add(new("change", actor, action, outcome == AuditOutcome.Success ? Success : "unknown"));
        }
    }

    public void OnAuthentication(
        EndPoint remote, string listener, string? clientId, string? mechanism, Principal? principal, string? failure)
    {
        // A failed authentication is a refusal, too.
        if (!Has(failure is null ? AuditEvents.Logins : AuditEvents.Logins | AuditEvents.Refusals)) return;
        string? address = remote is IPEndPoint endpoint ? ClientAddress.Of(endpoint.Address).Text : null;
        AuditActor actor = new(failure is null ? principal?.Text : null, address, listener, clientId);
        AuditedAction action = new("authenticate", $"listener:{listener}", ("mechanism", mechanism));
        if (failure is not null)
        {
            // Anybody can claim any name, so that is a detail: as a principal, each name would get a line of its own.
            action = action with
            {
                Details = [.. action.Details, ("claimed", AuditLine.Shorten(principal?.Text)), ("reason", AuditLine.Shorten(failure))],
            };
        }
        else if (principal is not null && GroupsOf(principal) is [_, ..] groups)
        {
            action = action with { Details = [.. action.Details, ("groups", groups)] };
        }

        _repeated.Add(new("login", actor, action, failure is null ? Success : "failure"));
    }

    public async Task StopAsync()
    {
        await _timer.DisposeAsync().WithoutHostPool();

        // The timer's callback may still be adding its lines.
        lock (_flushing) _repeated.Flush();
        await _writer.StopAsync().WithoutHostPool();
    }

    // An Envelope does not say on which listener the broker received the request.
    private static AuditActor ActorOf(RequestContext? client) => client is null ? default
        : new(client.Principal.Text, client.ClientHost, client.IsForwarded ? null : client.ListenerName, client.ClientId)
        {
            IntroducedBy = client.Principal.IntroducedBy,
        };

    private bool Has(AuditEvents events) => (_events & events) != 0;

    private string[] GroupsOf(Principal principal) =>
        [.. principal.Groups.Names.Union((_lists = _lists.Update(Properties, _image())).IdentityOf(principal).OfLists.Names)];

    private void AddChanges(RequestContext? client, IEnumerable<AuditedAction> changes)
    {
        foreach (AuditedAction change in changes) _writer.Add(new("change", ActorOf(client), change, Success));
    }

    private void OnAccess(RequestContext context, bool isWrite, string? name, Uuid id)
    {
        if ((string.IsNullOrEmpty(name) ? _image().Topic(id)?.Name : name) is not { } topic) return;
        Access key = new(context.Principal.Text, topic, isWrite);
        if (_accesses.ContainsKey(key) || (_image().Topic(topic) is null && context.ApiKey != ApiKey.FetchDeleted)) return;
        if (Volatile.Read(ref _accessCount) >= AccessesMax)
        {
            _writer.CountDropped();
        }
        else if (_accesses.TryAdd(key, true))
        {
            Interlocked.Increment(ref _accessCount);
            Acl? acl = context.Authorizer.FindGroupAcl(
                context, isWrite ? AclOperation.Write : AclOperation.Read, AclResourceType.Topic, topic);
            AuditedAction action = new(isWrite ? "write" : "read", $"topic:{topic}", acl is null ? [] : [("acl", acl)]);
            _writer.Add(new("access", ActorOf(context), action, Success));
        }
    }

    private void OnMinute()
    {
        lock (_flushing) _repeated.Flush();
        _writer.Wake();
        if (Interlocked.Increment(ref _minutes) % MinutesPerAccessLine != 0) return;
        _accesses.Clear();
        Volatile.Write(ref _accessCount, 0);
    }

    [LoggerMessage(7301, LogLevel.Information, "{Json}")]
    private static partial void Line(ILogger logger, string json);

    [LoggerMessage(7302, LogLevel.Error, "Audit lines are lost until the file can be written again. {Problem}")]
    private static partial void CannotWrite(ILogger logger, string problem);

    // Looked up for each produce and fetch. Native code compares a tuple of strings more slowly.
    private readonly record struct Access(string Principal, string Topic, bool IsWrite);
}
