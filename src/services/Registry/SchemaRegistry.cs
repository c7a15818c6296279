using System.Text.Json.Nodes;
using KafkaCompatBroker.Http;
using KafkaCompatBroker.Metadata.Audit;
using KafkaCompatBroker.Metadata.Policies;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Registry.Api;
using KafkaCompatBroker.Registry.Commands;
using KafkaCompatBroker.Registry.State;
using KafkaCompatBroker.Registry.Store;
using KafkaCompatBroker.Schemas;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Registry;

/// <summary>
/// Confluent's REST API of a Schema Registry, with its state in a topic. It opens no connection until it is used. Thread-safe.
/// </summary>
public sealed class SchemaRegistry(RegistryNode node) : IDisposable
{
    private static readonly string[] MediaTypes =
        ["application/vnd.schemaregistry.v1+json", "application/vnd.schemaregistry+json", "application/json"];

    private readonly RegistryStore _store = new(node);

    /// <summary>Null until the topic has been read.</summary>
    public RegistryStatistics? Statistics => _store.Statistics;

    /// <inheritdoc cref="SchemasTopic.FindProblemAsync"/>
    public Task<string?> FindProblemAsync() => _store.FindProblemAsync();

    /// <summary>Whether a request finds a schema by what a record carries. No other work may delay those.</summary>
    public static bool IsLookUp(HttpRequest request) =>
        new RegistryRequest(request) is { Method: "GET", Path: ["schemas", "ids" or "guids", ..] };

    /// <summary>Serves a request of an authenticated user. Errors become responses.</summary>
    /// <param name="user">Its sender.</param>
    /// <param name="cancellation">Cancelled when the client has left.</param>
    public async Task<HttpResponse> RespondAsync(HttpRequest request, RegistryUser user, CancellationToken cancellation)
    {
        RequestAccess? access = null;
        try
        {
            RegistryRequest parsed = Parse(request, user.Rights);
            Operation operation = Operation.Of(parsed, node.ClusterId);
            access = new(parsed, operation.Permission, user.Rights);
            access.Demand();
            Outcome Decide(Catalog catalog)
            {
                access.Demand(catalog);
                return operation.Decide(catalog);
            }

            StoreRequest authorized = new(Decide, user.Name)
            {
                IsLookUp = IsLookUp(request),
                MayBeStale = parsed.Method is "GET" or "POST",
                OnChange = (outcome, isCommitted) => user.Audit(
                    access.Describe(request.Target, ("response", outcome.Response)),
                    isCommitted ? AuditOutcome.Success : AuditOutcome.Unknown),
            };
            Outcome? atOnce = operation.Freshness switch
            {
                Freshness.None => _store.ReadWithoutState(authorized.Decide),
                Freshness.Recent => _store.TryReadRecent(authorized.Decide),
                _ => null,
            };
            return new(200, TypeFor(request), (atOnce ?? await _store.RunAsync(authorized, cancellation).WithoutHostPool()).Body);
        }
        catch (InvalidSchemaException cause)
        {
            RegistryError error = cause.IsTooLarge ? RegistryError.SchemaTooLarge : RegistryError.InvalidSchema;
            return Refuse(request, new(error, $"Invalid schema: {cause.Message}"));
        }
        catch (WorkBudgetException cause)
        {
            // Time and memory depend on the load, so another attempt may succeed. The steps are always the same.
            return Refuse(request, cause.HasGivenUp ? new(RegistryError.Unavailable, cause.Message) : new(
                RegistryError.SchemaTooLarge, $"{cause.Message} Simplify the schema, or compare it with fewer versions."));
        }
        catch (RegistryException cause)
        {
            if (cause.Error == RegistryError.Forbidden && access is not null)
            {
                user.Audit(access.Describe(request.Target, ("reason", cause.Message)), AuditOutcome.Denied);
            }

            return Refuse(request, cause);
        }
    }

    /// <summary>
    /// Serves the look-up of a small schema by its id without waiting or parsing, so it may run on a network thread. Null for any other
    /// request, and if the topic has to be read first.
    /// </summary>
    public HttpResponse? TryRespondAtOnce(HttpRequest request, SubjectRights rights)
    {
        if (request.Method != "GET" || Parse(request, rights) is not { Path: ["schemas", "ids", var id] } parsed) return null;
        Outcome? response = _store.TryReadRecent(catalog =>
        {
            new RequestAccess(parsed, AclOperation.Read, rights).Demand(catalog);
            return new SchemaResources(parsed).DescribeIfSmall(catalog, id);
        });
        return response is null ? null : new(200, TypeFor(request), response.Body);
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

    private RegistryRequest Parse(HttpRequest request, SubjectRights rights) =>
        new(request) { MayRead = subject => rights.Allows(AclOperation.Read, subject), ListBytesMax = node.Work.BytesMax };

    private static string TypeFor(HttpRequest request) =>
        (request.Header("Accept") is { } accepted ? Array.Find(MediaTypes, accepted.Contains) : null) ?? MediaTypes[0];
}
