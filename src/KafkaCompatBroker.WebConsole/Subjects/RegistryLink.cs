using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Coordination.Security;
using KafkaCompatBroker.RegistryClient;
using KafkaCompatBroker.Schemas;

namespace KafkaCompatBroker.WebConsole.Subjects;

/// <summary>One user's requests to the Schema Registry.</summary>
internal sealed class RegistryLink(
    IRegistryTransport transport, SchemaRegistryClient client, string topic, Predicate<AclOperation> isAuthorized)
{
    public bool May(AclOperation operation) => isAuthorized(operation);

    public static string PathOf(string subject) => $"/subjects/{Uri.EscapeDataString(subject)}";

    public Task<T> GetAsync<T>(string target, Func<JsonNode, T> read, CancellationToken cancellation) =>
        SendAsync(AclOperation.Read, "GET", target, null, read, cancellation);

    public async Task<T> SendAsync<T>(
        AclOperation permission, string method, string target, JsonObject? body, Func<JsonNode, T> read, CancellationToken cancellation)
    {
        Demand(permission);
        byte[]? bytes = body is null ? null : Encoding.UTF8.GetBytes(body.ToJsonString());
        RegistryResponse response = await transport.SendAsync(method, target, bytes, cancellation).ConfigureAwait(false);
        try
        {
            JsonNode json = JsonNode.Parse(response.Body.Span) ?? throw new FormatException();
            return response.Status == 200 ? read(json) : throw Refusal(response.Status, $"{json["message"]}");
        }
        catch (Exception cause) when (cause is JsonException or FormatException or InvalidOperationException or ArgumentException)
        {
            throw Refusal(0, $"The Schema Registry sent an unexpected response ({response.Status}).");
        }
    }

    /// <exception cref="RefusedCallException">The schema cannot be fetched or parsed.</exception>
    public Task<ParsedSchema> FindAsync(int id, CancellationToken cancellation) =>
        ReadAsync(() => client.GetSchemaAsync(id, cancellation).AsTask());

    /// <summary>Encodes JSON with the latest version of a subject, behind the id of that version.</summary>
    public async Task<byte[]> EncodeAsync(string subject, string json, string? messageName, CancellationToken cancellation)
    {
        RegisteredSchema latest = await ReadAsync(() => client.GetVersionAsync(subject, null, cancellation)).ConfigureAwait(false);
        try
        {
            return WireFormat.Frame(latest.Id, latest.Schema.Encode(json, JsonStyle.Readable, messageName));
        }
        catch (InvalidPayloadException cause)
        {
            throw RefusedCallException.Invalid($"The JSON does not match the latest version of {subject}: {cause.Message}");
        }
    }

    private async Task<T> ReadAsync<T>(Func<Task<T>> read)
    {
        Demand(AclOperation.Read);
        try
        {
            return await read().ConfigureAwait(false);
        }
        catch (InvalidSchemaException cause)
        {
            throw RefusedCallException.Invalid($"The schema cannot be parsed: {cause.Message}");
        }
        catch (IOException cause)
        {
            throw Refusal((cause as RegistryRequestException)?.Status ?? 0, cause.Message);
        }
    }

    private void Demand(AclOperation permission)
    {
        if (May(permission)) return;
        string registryNeeded = permission == AclOperation.Read ? "" : ", and this broker's own registry";
        throw RefusedCallException.Forbidden($"This needs {permission} on topic {topic}{registryNeeded}.");
    }

    // A 401 of the registry is not passed on, because it would end the user's session in the console.
    private static RefusedCallException Refusal(int status, string message) => new(
        status switch { 404 => HttpStatusCode.NotFound, 409 or 422 => HttpStatusCode.BadRequest, _ => HttpStatusCode.ServiceUnavailable },
        message);
}
