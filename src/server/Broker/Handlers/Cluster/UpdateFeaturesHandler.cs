using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Quorum;
using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Cluster;

/// <summary>
/// UpdateFeatures (57): changes finalized feature levels atomically (KIP-584). One invalid update fails the request with
/// INVALID_UPDATE_VERSION. Updates of kraft.version go to the Raft layer (KIP-853). v0: a downgrade flag in place of a type; v1: validate
/// only; v2: no list of features in the response.
/// </summary>
public sealed class UpdateFeaturesHandler(ControllerShell controller, IQuorumView quorum)
    : IRequestHandler<UpdateFeaturesRequest, UpdateFeaturesResponse>
{
    public AuthorizationResult<UpdateFeaturesResponse> Authorize(RequestContext context, UpdateFeaturesRequest request) =>
        context.RequireOnCluster(AclOperation.Alter, request, WholeRequestErrors.To);

    public async ValueTask<UpdateFeaturesResponse> HandleAsync(
        RequestContext context, UpdateFeaturesRequest request, CancellationToken token)
    {
        if (Array.Find(request.FeatureUpdates, static update => update.Feature == FeatureNames.KRaftVersion) is not { } ofQuorum)
        {
            return await DecideAsync(context, request, request.ValidateOnly, token).WithoutHostPool();
        }

        UpdateFeaturesResponse response = await DecideAsync(context, request, validateOnly: true, token).WithoutHostPool();
        if (response.ErrorCode != ErrorCode.None) return response;
        KRaftVersionOutcome outcome = await quorum.UpgradeAsync(ofQuorum.MaxVersionLevel, request.ValidateOnly).WithoutHostPool();
        if (outcome.Error != RaftError.None) return Refuse(outcome, ofQuorum);
        return request.ValidateOnly ? response : await DecideAsync(context, request, validateOnly: false, token).WithoutHostPool();
    }

    private static UpdateFeaturesResponse Refuse(KRaftVersionOutcome outcome, UpdateFeaturesRequest.FeatureUpdateKey update) =>
        outcome.Error == RaftError.NotLeaderOrFollower
        ? throw new NotLeaderException("This node does not lead the quorum.")
        : new UpdateFeaturesResponse
        {
            ErrorCode = ErrorCode.InvalidUpdateVersion,
            ErrorMessage =
                $"The update failed for all features since the following feature had an error: Invalid update version "
                + $"{update.MaxVersionLevel} for feature {update.Feature}. {outcome.Reason}",
        };

    private Task<UpdateFeaturesResponse> DecideAsync(
        RequestContext context, UpdateFeaturesRequest request, bool validateOnly, CancellationToken token)
    {
        UpdateFeaturesRequest effectiveRequest =
            new() { TimeoutMs = request.TimeoutMs, FeatureUpdates = request.FeatureUpdates, ValidateOnly = validateOnly };
        return controller.ExecuteAsync(
            context, (active, _) => active.UpdateFeatures(effectiveRequest, context.ApiVersion, quorum.KRaftVersion), token);
    }
}
