using System.Text.Json.Nodes;
using KafkaCompatBroker.Coordination.Security;
using KafkaCompatBroker.Http;
using KafkaCompatBroker.Registry.Api;
using KafkaCompatBroker.Registry.State;
using KafkaCompatBroker.Registry.Store;
using KafkaCompatBroker.Schemas;

namespace KafkaCompatBroker.Registry;

/// <summary>
/// Confluent's REST API of a Schema Registry, with its state in a topic. It opens no connection until it is used. Thread-safe.
/// </summary>
public sealed class SchemaRegistry(RegistryNode node) : IDisposable
{
    private static readonly string[] MediaTypes =
        ["application/vnd.schemaregistry.v1+json", "application/vnd.schemaregistry+json", "application/json"];

    private readonly RegistryStore _store = new(node);

    /// <summary>Serves a request of an authenticated user. Errors become responses.</summary>
    /// <param name="request">The request.</param>
    /// <param name="isAuthorized">Whether the user has a permission on the schemas topic.</param>
    /// <param name="cancellation">Cancelled when the client has left.</param>
    public async Task<HttpResponse> RespondAsync(HttpRequest request, Predicate<AclOperation> isAuthorized, CancellationToken cancellation)
    {
        try
        {
            Operation operation = Operation.Of(new(request), node.ClusterId);
            if (!isAuthorized(operation.Permission))
            {
                string needed = $"{operation.Permission} on topic {node.Config.Registry.Topic}";
                throw new RegistryException(RegistryError.Forbidden, $"This request needs {needed}, which the user does not have.");
            }

            string? atOnce = operation.Freshness switch
            {
                Freshness.None => _store.ReadWithoutState(operation.Decide),
                Freshness.Recent => _store.TryReadRecent(operation.Decide),
                _ => null,
            };
            string response = atOnce ?? await _store.RunAsync(operation.Decide, cancellation).ConfigureAwait(false);
            return HttpResponse.Of(200, response, TypeFor(request));
        }
        catch (InvalidSchemaException cause)
        {
            RegistryError error = cause.IsTooLarge ? RegistryError.SchemaTooLarge : RegistryError.InvalidSchema;
            return Refuse(request, new(error, $"Invalid schema: {cause.Message}"));
        }
        catch (RegistryException cause)
        {
            return Refuse(request, cause);
        }
    }

    /// <summary>
    /// Serves the look-up of a small schema by its id without waiting or parsing, so it may run on a network thread. Null for any other
    /// request, and if the topic has to be read first.
    /// </summary>
    public HttpResponse? TryRespondAtOnce(HttpRequest request, Predicate<AclOperation> isAuthorized)
    {
        if (request.Method != "GET" || new RegistryRequest(request) is not { Path: ["schemas", "ids", var id] } parsed) return null;
        SchemaResources schemas = new(parsed);
        return isAuthorized(AclOperation.Read) && _store.TryReadRecent(catalog => schemas.DescribeIfSmall(catalog, id)) is { } response
            ? HttpResponse.Of(200, response, TypeFor(request)) : null;
    }

    /// <summary>The response for an error. It has exactly two properties, because some clients reject others.</summary>
    public static HttpResponse Refuse(HttpRequest request, RegistryException refusal)
    {
        JsonObject body = new() { ["error_code"] = (int)refusal.Error, ["message"] = refusal.Message };
        return HttpResponse.Of(refusal.Status, body.Text(), TypeFor(request)) with
        {
            Headers = refusal.Error == RegistryError.Unauthorized ? ["WWW-Authenticate: Basic realm=\"Kafka\", charset=\"UTF-8\""] : [],
        };
    }

    public void Dispose() => _store.Dispose();

    private static string TypeFor(HttpRequest request) =>
        (request.Header("Accept") is { } accepted ? Array.Find(MediaTypes, accepted.Contains) : null) ?? MediaTypes[0];
}
