using Azure.Core;
using Azure.Core.Pipeline;

namespace KafkaCompatBroker.Azure;

/// <summary>Adds an identity's token to each request. The SDK's own policy keeps a rejected token until it expires.</summary>
internal sealed class BearerPolicy(IdentityTokens tokens) : HttpPipelinePolicy
{
    public override async ValueTask ProcessAsync(HttpMessage message, ReadOnlyMemory<HttpPipelinePolicy> pipeline)
    {
        for (int attempt = 0; attempt < 2; attempt++)
        {
            string token = await tokens.GetAsync().WaitAsync(message.CancellationToken).ConfigureAwait(false);
            message.Request.Headers.SetValue(HttpHeader.Names.Authorization, $"Bearer {token}");
            await ProcessNextAsync(message, pipeline).ConfigureAwait(false);
            message.Response.Headers.TryGetValue("x-ms-error-code", out string? code);
            if (message.Response.Status != 401 && code != "AuthenticationFailed") return;
            tokens.Forget(token);
        }
    }

    public override void Process(HttpMessage message, ReadOnlyMemory<HttpPipelinePolicy> pipeline) =>
        throw new NotSupportedException("The store makes no blocking calls.");
}
