using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Metadata.Policies;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.RegistryClient;
using KafkaCompatBroker.Schemas;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.WebConsole.Subjects;

/// <summary>One user's requests to the Schema Registry during one call.</summary>
/// <param name="transport">The node's own registry authorizes each request itself.</param>
/// <param name="client">Has all rights, so it gets only ids that <paramref name="transport"/> has shown to the user.</param>
/// <param name="rights">The user's.</param>
/// <param name="isRemote">The registry is another one, which does not know the user.</param>
internal sealed class RegistryLink(IRegistryTransport transport, SchemaRegistryClient client, SubjectRights rights, bool isRemote)
{
    // Each costs a request for an id that is not under the subject of its topic.
    private const int ContextsSearchedMax = 20;

    private List<string>? _contexts;

    /// <summary>Whether the user may do something to at least one subject.</summary>
    public bool May(AclOperation operation) =>
        isRemote ? operation == AclOperation.Read && rights.Allows(operation, SubjectRights.Registry) : rights.AllowsAny(operation);

    public static string PathOf(string subject) => $"/subjects/{Uri.EscapeDataString(subject)}";

    public Task<T> GetAsync<T>(string target, Func<JsonNode, T> read, CancellationToken cancellation) =>
        SendAsync(AclOperation.Read, "GET", target, null, read, cancellation);

    public async Task<T> SendAsync<T>(
        AclOperation permission, string method, string target, JsonObject? body, Func<JsonNode, T> read, CancellationToken cancellation)
    {
        Demand(permission);
        byte[]? bytes = body is null ? null : Encoding.UTF8.GetBytes(body.ToJsonString());
        RegistryResponse response = await transport.SendAsync(method, target, bytes, cancellation).WithoutHostPool();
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

    /// <summary>The schema of an id in a record. Each context has ids of its own, so the one with the given subject is preferred.</summary>
    /// <exception cref="RefusedCallException">The schema cannot be fetched or parsed.</exception>
    public async Task<ParsedSchema> FindAsync(int id, string subject, CancellationToken cancellation)
    {
        string context = await FindContextAsync(id, subject, cancellation).WithoutHostPool()
            ?? await SearchContextsAsync(id, cancellation).WithoutHostPool();
        return await ParseAsync(id, context, cancellation).WithoutHostPool();
    }

    /// <summary>The schema of a GUID in a header, which is the same in all contexts.</summary>
    public async Task<RegisteredSchema> FindAsync(Guid guid, CancellationToken cancellation)
    {
        (int id, string context) = await GetAsync(
            $"/schemas/guids/{guid}/ids",
            all => all.AsArray().FirstOrDefault() is { } first
                ? ((int?)first["id"] ?? throw new FormatException(), $"{first["context"]}")
                : throw Refusal(404, $"Schema {guid} not found"),
            cancellation).WithoutHostPool();
        return new(id, await ParseAsync(id, context, cancellation).WithoutHostPool());
    }

    /// <summary>Whether an id is registered, and only under subjects for values.</summary>
    public async Task<bool> IsOnlyOfValuesAsync(int id, string subject, CancellationToken cancellation)
    {
        try
        {
            return await GetAsync(
                VersionsPathOf(id, subject),
                static versions => versions.AsArray() is { Count: > 0 } all
                    && all.All(static version => $"{version?["subject"]}".EndsWith("-value", StringComparison.Ordinal)),
                cancellation).WithoutHostPool();
        }
        catch (RefusedCallException cause) when (cause.Status == HttpStatusCode.NotFound)
        {
            return false;
        }
    }

    public async Task<RegisteredSchema> FindLatestAsync(string subject, CancellationToken cancellation)
    {
        (int id, string context) = await GetAsync(
            $"{PathOf(subject)}/versions/latest",
            static latest => ((int?)latest["id"] ?? throw new FormatException(), SchemaRegistryClient.ContextOf($"{latest["subject"]}")),
            cancellation).WithoutHostPool();
        return new(id, await ParseAsync(id, context, cancellation).WithoutHostPool());
    }

    private static string VersionsPathOf(int id, string subject) =>
        $"/schemas/ids/{id}/versions?deleted=true&subject={Uri.EscapeDataString(subject)}";

    private async Task<string?> FindContextAsync(int id, string subject, CancellationToken cancellation)
    {
        try
        {
            return await GetAsync(
                VersionsPathOf(id, subject),
                static versions => versions.AsArray().Select(static version => SchemaRegistryClient.ContextOf($"{version?["subject"]}"))
                    .FirstOrDefault(),
                cancellation).WithoutHostPool();
        }
        catch (RefusedCallException cause) when (cause.Status == HttpStatusCode.NotFound)
        {
            return null;
        }
    }

    private async Task<string> SearchContextsAsync(int id, CancellationToken cancellation)
    {
        try
        {
            _contexts ??= await GetAsync("/contexts", static all => all.AsArray().Select(static name => $"{name}").ToList(), cancellation)
                .WithoutHostPool();
        }
        catch (RefusedCallException cause) when (cause.Status == HttpStatusCode.NotFound)
        {
            _contexts = [];
        }

        List<string> found = [];
        foreach (string context in _contexts.Except([SchemaRegistryClient.DefaultContext]).Take(ContextsSearchedMax))
        {
            if (await FindContextAsync(id, $":{context}:", cancellation).WithoutHostPool() is { } having) found.Add(having);
        }

        return found switch
        {
            [var only] => only,

            // Not every product can list the versions of an id.
            [] => isRemote ? SchemaRegistryClient.DefaultContext : throw Refusal(404, $"Schema {id} not found"),
            _ => throw Refusal(404, $"The contexts {string.Join(", ", found)} each have a schema {id}, under other subjects."),
        };
    }

    private async Task<ParsedSchema> ParseAsync(int id, string context, CancellationToken cancellation)
    {
        try
        {
            return await client.GetSchemaAsync(id, context, cancellation).WithoutHostPool();
        }
        catch (Exception cause) when (cause is InvalidSchemaException or WorkBudgetException)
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
        if (!isRemote || May(permission)) return;
        throw RefusedCallException.Forbidden(permission == AclOperation.Read
            ? rights.Explain(permission, SubjectRights.Registry) : "The console changes only this broker's own registry.");
    }

    // A 401 of the registry is not passed on, because it would end the user's session in the console.
    private static RefusedCallException Refusal(int status, string message) => new(
        status switch
        {
            403 => HttpStatusCode.Forbidden,
            404 => HttpStatusCode.NotFound,
            409 or 422 => HttpStatusCode.BadRequest,
            _ => HttpStatusCode.ServiceUnavailable,
        },
        message);
}
