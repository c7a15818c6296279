using KafkaCompatBroker.Security.OAuth;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.S3.Msk;

/// <summary>One authentication with a signed request, by OAUTHBEARER or by AWS_MSK_IAM.</summary>
/// <param name="mechanism">One of the two.</param>
/// <param name="request">The signed request.</param>
/// <param name="identity">Describes the key without giving it away. MSK's own refusal says only that access is denied.</param>
internal sealed class MskClient(string mechanism, ConnectRequest request, string identity) : ISaslClient
{
    private readonly OAuthClient? _oauth = mechanism == SaslMechanisms.OAuth ? new(request.ToToken(), []) : null;

    public string Mechanism => mechanism;

    public byte[] First() => _oauth?.First() ?? request.ToJson();

    // The response of AWS_MSK_IAM holds only an id of the request.
    public byte[]? Next(ReadOnlySpan<byte> response) => _oauth?.Next(response);

    public string DescribeRefusal(string? reason) =>
        $"{reason?.TrimEnd('.') ?? "Access denied"}. The request was signed with {identity}. "
        + "Check the key, the region and this machine's clock, and that an IAM policy allows kafka-cluster:Connect.";
}
