using KafkaCompatBroker.Metadata;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Controller;

/// <summary>
/// Decides AlterUserScramCredentials (KIP-554): all changes of one user or none. Only what RFC 5802 allows a server to store is stored.
/// </summary>
internal static class ScramCommand
{
    /// <summary>3.5-IV2.</summary>
    private const short FirstVersionWithScram = 11;

    private const int IterationsMin = 4096;
    private const int IterationsMax = 16384;

    public static Decision<AlterUserScramCredentialsResponse> Decide(ControllerContext context, AlterUserScramCredentialsRequest request)
    {
        var records = new List<IMessage>();
        var results = new List<AlterUserScramCredentialsResponse.AlterUserScramCredentialsResult>();
        var deletions = request.Deletions.ToLookup(static deletion => deletion.Name, StringComparer.Ordinal);
        var upsertions = request.Upsertions.ToLookup(static upsertion => upsertion.Name, StringComparer.Ordinal);
        foreach (string user in deletions.Select(static grouping => grouping.Key).Union(upsertions.Select(static grouping => grouping.Key)))
        {
            CommandError? error = DecideOne(context, [.. deletions[user]], [.. upsertions[user]], records);
            results.Add(
                new AlterUserScramCredentialsResponse.AlterUserScramCredentialsResult
                {
                    User = user,
                    ErrorCode = error?.Code ?? ErrorCode.None,
                    ErrorMessage = error?.Message,
                });
        }

        return new Decision<AlterUserScramCredentialsResponse>(records, new AlterUserScramCredentialsResponse { Results = [.. results] });
    }

    private static CommandError? DecideOne(
        ControllerContext context,
        AlterUserScramCredentialsRequest.ScramCredentialDeletion[] deletions,
        AlterUserScramCredentialsRequest.ScramCredentialUpsertion[] upsertions,
        List<IMessage> records)
    {
        if (context.Image.MetadataVersion < FirstVersionWithScram)
        {
            return new CommandError(ErrorCode.UnsupportedVersion, "The current metadata.version does not support SCRAM");
        }

        // Kafka validates a user's first change, and then rejects a second one, even for another mechanism.
        if ((deletions is [var deletion, ..] ? Check(context, deletion) : Check(upsertions[0])) is { } problem) return problem;
        if (deletions.Length + upsertions.Length > 1)
        {
            return new CommandError(ErrorCode.DuplicateResource, "A user credential cannot be altered twice in the same request");
        }

        records.AddRange(
            deletions.Select(static credentialDeletion =>
                new RemoveUserScramCredentialRecord { Name = credentialDeletion.Name, Mechanism = credentialDeletion.Mechanism }));
        records.AddRange(upsertions.Select(Record));
        return null;
    }

    private static CommandError? Check(ControllerContext context, AlterUserScramCredentialsRequest.ScramCredentialDeletion deletion) =>
        Check(deletion.Name, deletion.Mechanism) ?? (context.Image.ScramCredentials.ContainsKey((deletion.Name, deletion.Mechanism))
            ? null : new CommandError(ErrorCode.ResourceNotFound, "Attempt to delete a user credential that does not exist"));

    private static CommandError? Check(AlterUserScramCredentialsRequest.ScramCredentialUpsertion upsertion) =>
        Check(upsertion.Name, upsertion.Mechanism) ?? upsertion.Iterations switch
        {
            < IterationsMin => new CommandError(ErrorCode.UnacceptableCredential, "Too few iterations"),
            > IterationsMax => new CommandError(ErrorCode.UnacceptableCredential, "Too many iterations"),
            _ => null,
        };

    private static CommandError? Check(string user, sbyte mechanism) =>
        user.Length == 0 ? new CommandError(ErrorCode.UnacceptableCredential, "Username must not be empty")
        : ScramHash.Of(mechanism) is null ? new CommandError(ErrorCode.UnsupportedSaslMechanism, "Unknown SCRAM mechanism")
        : null;

    private static UserScramCredentialRecord Record(AlterUserScramCredentialsRequest.ScramCredentialUpsertion upsertion) =>
        ScramHash.Of(upsertion.Mechanism)!.Credential(
            upsertion.Name, upsertion.Salt.ToArray(), upsertion.Iterations, upsertion.SaltedPassword.Span);
}
