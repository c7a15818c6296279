using System.Text.Json.Nodes;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security.OAuth;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.WebConsole.Api;

/// <summary>The users of SCRAM.</summary>
internal static class UserCalls
{
    private const int Iterations = 8192;

    public static async Task<JsonObject> ListAsync(ConsoleCall call)
    {
        var response = await call.Link.SendAsync(new DescribeUserScramCredentialsRequest { Users = null }).WithoutHostPool();
        RefusedCallException.ThrowIfError(response.ErrorCode, response.ErrorMessage);
        IEnumerable<JsonObject> rows =
            from user in response.Results
            from credential in user.CredentialInfos
            select new JsonObject
            {
                ["user"] = user.User,
                ["mechanism"] = ScramHash.Of(credential.Mechanism)?.Mechanism,
                ["iterations"] = credential.Iterations,
            };
        return call.PageOf(rows);
    }

    public static Task<JsonObject> SetAsync(ConsoleCall call)
    {
        ScramHash hash = HashOf(call.Given);
        var credential = ConfigRequests.Credential(call.Given.Text("user"), call.Given.Text("password"), hash, Iterations);
        return AlterAsync(call, new() { Upsertions = [credential] });
    }

    public static Task<JsonObject> DeleteAsync(ConsoleCall call) =>
        AlterAsync(call, new() { Deletions = [new() { Name = call.Given.Text("user"), Mechanism = HashOf(call.Given).Number }] });

    private static ScramHash HashOf(Arguments given) => ScramHash.Of(given.Text("mechanism"))
        ?? throw RefusedCallException.Invalid($"mechanism: expected {ScramHash.Sha256.Mechanism} or {ScramHash.Sha512.Mechanism}.");

    private static async Task<JsonObject> AlterAsync(ConsoleCall call, AlterUserScramCredentialsRequest request)
    {
        await call.Link.SendCheckedAsync(request).WithoutHostPool();
        return [];
    }
}
