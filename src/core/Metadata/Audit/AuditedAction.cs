namespace KafkaCompatBroker.Metadata.Audit;

/// <summary>What was done or attempted, as one line of the audit log shows it.</summary>
/// <param name="Action">Such as <c>create-topic</c>.</param>
/// <param name="Resource">TYPE:NAME, such as <c>topic:orders</c>.</param>
/// <param name="Details">Further fields. A value is a string, a number, a list of broker ids or null; never a secret.</param>
public sealed record AuditedAction(string Action, string Resource, params (string Name, object? Value)[] Details);
