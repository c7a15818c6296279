using KafkaCompatBroker.Metadata.Audit;
using KafkaCompatBroker.Metadata.Policies;

namespace KafkaCompatBroker.Registry;

/// <summary>The authenticated sender of a request.</summary>
/// <param name="Name">Requests with the same one take turns at parsing and comparing.</param>
/// <param name="Rights">What it may do.</param>
/// <param name="Audit">Receives its changes and refusals. A change may be reported after the sender has left.</param>
public sealed record RegistryUser(string Name, SubjectRights Rights, Action<AuditedAction, AuditOutcome> Audit);
