using System.Net;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.RegistryClient;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.WebConsole.Subjects;
using static KafkaCompatBroker.RegistryClient.SchemaRegistryClient;

namespace KafkaCompatBroker.WebConsole.Api;

/// <summary>Shows the subjects of the Schema Registry, registers and deletes versions, and sets compatibility levels.</summary>
internal static class SubjectCalls
{
    public static async Task<JsonObject> ListAsync(ConsoleCall call)
    {
        RegistryLink registry = call.DemandRegistry();
        List<string> names = await registry.GetAsync(
            "/subjects", static all => all.AsArray().Select(static name => $"{name}").ToList(), call.Cancellation).WithoutHostPool();
        return await new ListPage<string>(call.Given, names, static name => name).ToJsonAsync(SummarizeAsync, call.Cancellation)
            .WithoutHostPool();

        async Task<JsonObject> SummarizeAsync(string name)
        {
            try
            {
                JsonObject latest = await ReadVersionAsync(call, name, "latest").WithoutHostPool();
                latest.Remove("schema");

                // An alias responds with the name of its target.
                latest["subject"] = name;
                latest["level"] = await ReadLevelAsync(call, name).WithoutHostPool();
                return latest;
            }
            catch (RefusedCallException cause) when (cause.Status != HttpStatusCode.ServiceUnavailable)
            {
                return new() { ["subject"] = name, ["problem"] = cause.Message };
            }
        }
    }

    /// <summary>The versions and the level of a subject, with one version, by default the latest.</summary>
    public static async Task<JsonObject> DescribeAsync(ConsoleCall call)
    {
        RegistryLink registry = call.DemandRegistry();
        string subject = call.Given.Text("subject");
        JsonObject version =
            await ReadVersionAsync(call, subject, $"{call.Given.NumberOrNull<int>("version") ?? -1}").WithoutHostPool();
        version["versions"] = await registry.GetAsync($"{PathOf(subject)}/versions", static all => all, call.Cancellation)
            .WithoutHostPool();
        version["level"] = await ReadLevelAsync(call, subject).WithoutHostPool();
        version["isLevelInherited"] = !await HasOwnLevelAsync(call, subject).WithoutHostPool();
        return version;
    }

    /// <summary>Registers a schema, which is given in Base64 because it may be longer than other arguments.</summary>
    public static Task<JsonObject> RegisterAsync(ConsoleCall call)
    {
        JsonObject body = new()
        {
            ["schemaType"] = call.Given.Text("schemaType"),
            ["schema"] = Arguments.TextOf("schema", call.Given.BytesOrNull("schema") ?? []),
            ["references"] = call.Given.Items("references").ToJson(static reference => new JsonObject
            {
                ["name"] = reference.Text("name"),
                ["subject"] = reference.Text("subject"),
                ["version"] = reference.Number<int>("version"),
            }),
        };
        string target = $"{PathOf(call.Given.Text("subject"))}/versions";
        return call.DemandRegistry().SendAsync(AclOperation.Write, "POST", target, body, static id => id.AsObject(), call.Cancellation);
    }

    /// <summary>Deletes one version, or all. The deletion is soft, so records with these schemas can still be read.</summary>
    public static Task<JsonObject> DeleteAsync(ConsoleCall call)
    {
        string version = call.Given.NumberOrNull<uint>("version") is { } number ? $"/versions/{number}" : "";
        return call.DemandRegistry().SendAsync(
            AclOperation.Write, "DELETE", PathOf(call.Given.Text("subject")) + version, null, static _ => new JsonObject(),
            call.Cancellation);
    }

    public static Task<JsonObject> SetLevelAsync(ConsoleCall call) =>
        call.DemandRegistry().SetLevelAsync(call.Given.Text("subject"), call.Given.Text("level"), call.Cancellation);

    private static Task<JsonObject> ReadVersionAsync(ConsoleCall call, string subject, string version) =>
        call.DemandRegistry()
            .GetAsync($"{PathOf(subject)}/versions/{version}", static json => json.AsObject(), call.Cancellation);

    private static async Task<bool> HasOwnLevelAsync(ConsoleCall call, string subject)
    {
        try
        {
            return await call.DemandRegistry()
                .GetAsync(SubjectLevels.PathOf(subject), static config => config["compatibilityLevel"] is not null, call.Cancellation)
                .WithoutHostPool();
        }
        catch (RefusedCallException cause) when (cause.Status == HttpStatusCode.NotFound)
        {
            return false;
        }
    }

    private static Task<string?> ReadLevelAsync(ConsoleCall call, string subject) => call.DemandRegistry().GetAsync(
        $"{SubjectLevels.PathOf(subject)}?defaultToGlobal=true",
        static config => (string?)config["compatibilityLevel"], call.Cancellation);
}
