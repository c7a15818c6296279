using KafkaCompatBroker.Metadata;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Controller;

/// <summary>Decides the broker lifecycle: registration, fencing, controlled shutdown and unregistration.</summary>
internal static class BrokerCommands
{
    public const int ProducerIdBlockSize = 1000;

    public const sbyte Set = 1;
    public const sbyte Clear = -1;

    /// <param name="nextOffset">Offset of the next record; by convention the broker epoch is the offset of the registration record.</param>
    public static Decision<BrokerRegistrationResponse> Register(
        ControllerContext context, BrokerRegistrationRequest request, long nextOffset, bool hasLiveSession, bool isRolledBack)
    {
        if (request.ClusterId != context.Settings.ClusterId) return Refuse(ErrorCode.InconsistentClusterId);
        BrokerImage? before = context.Image.Brokers.GetValueOrDefault(request.BrokerId);
        if (before is { IsActive: true } && before.IncarnationId != request.IncarnationId && hasLiveSession
            && !IsRestartOf(request, before))
        {
            return Refuse(ErrorCode.DuplicateBrokerRegistration);
        }

        if (before is not null && before.IncarnationId == request.IncarnationId) return Amend(context, before, request);
        foreach ((string feature, short level) in context.Image.Features)
        {
            if (!Supports(request, feature, level)) return Refuse(ErrorCode.UnsupportedVersion);
        }

        if (!HasOwnDirectories(context.Image, request)) return Refuse(ErrorCode.InvalidRegistration);
        // The cleanup after the previous incarnation comes first and the registration last. A partial write is then harmless, and the
        // broker retries.
        List<IMessage> records = before is null
            ? []
            : [.. LeadershipChanges.BrokerLeaves(
                context, request.BrokerId, isUncleanShutdown: request.PreviousBrokerEpoch != before.Epoch, isRolledBack)];
        long newEpoch = nextOffset + records.Count;
        records.Add(Registration(context, request, newEpoch));
        return new Decision<BrokerRegistrationResponse>(
            records, new BrokerRegistrationResponse { BrokerEpoch = newEpoch })
        { IsAtomic = false };

        static Decision<BrokerRegistrationResponse> Refuse(ErrorCode code) =>
            Decision<BrokerRegistrationResponse>.WithoutRecords(new BrokerRegistrationResponse { ErrorCode = code });
    }

    /// <summary>
    /// Whether a registration would leave a partition to brokers that this controller has not heard from. They may never return, and the
    /// restarted broker would not be eligible although it has lost nothing. The wait ends with their sessions at the latest.
    /// </summary>
    public static bool MustAwaitSilentBrokers(ControllerContext context, BrokerRegistrationRequest request)
    {
        return request.ClusterId == context.Settings.ClusterId
            && context.Image.Brokers.GetValueOrDefault(request.BrokerId) is { IsActive: true } before && IsRestartOf(request, before)
            && context.Image.TopicsById.Values.Any(topic => topic.Partitions.Any(partition => IsLeftToSilent(topic, partition)));

        bool IsLeftToSilent(TopicImage topic, PartitionImage partition) =>
            partition.Isr.Contains(request.BrokerId)
            && partition.Isr.All(id => id == request.BrokerId || (context.Image.IsActive(id) && !context.Sessions.HasHeardFrom(id)))
            && partition.Isr.Length
                > (!context.Image.HasEligibleLeaderReplicas ? 1 : context.MinInSyncReplicas(topic.Name, partition.Replicas.Length));
    }

    // Only the process that holds the lock on the previous incarnation's log directories knows its epoch, and a process with a copy of them
    // could not listen on the same address. So the previous incarnation has ended, even though the restart was too quick for its listeners
    // to be found closed.
    private static bool IsRestartOf(BrokerRegistrationRequest request, BrokerImage before) =>
        request.PreviousBrokerEpoch == before.Epoch
        && request.Listeners.Any(
            listener => before.EndpointOf(listener.Name) is { } known && known.Host == listener.Host && known.Port == listener.Port);

    // Directory ids identify the replicas that fail with a directory (KIP-858). A copied meta.properties would make two disks look like
    // one.
    private static bool HasOwnDirectories(MetadataImage image, BrokerRegistrationRequest request) =>
        !RecordVersions.KeepsDirectories(image.MetadataVersion)
            || (request.LogDirs.Length > 0
                && request.LogDirs.Distinct().Count() == request.LogDirs.Length
                && !request.LogDirs.Any(static directory => directory.IsReserved)
                && !image.Brokers.Values.Any(other => other.Id != request.BrokerId && other.LogDirs.Any(request.LogDirs.Contains)));

    // The same incarnation registers again: either the response was lost, or the cluster has begun to track log directories.
    private static Decision<BrokerRegistrationResponse> Amend(
        ControllerContext context, BrokerImage before, BrokerRegistrationRequest request)
    {
        BrokerRegistrationResponse response = new() { BrokerEpoch = before.Epoch };
        RegisterBrokerRecord record = Registration(context, request, before.Epoch);
        if (!before.LogDirs.IsEmpty || record.LogDirs.Length == 0) return Decision<BrokerRegistrationResponse>.WithoutRecords(response);
        record.Fenced = before.IsFenced;
        record.InControlledShutdown = before.IsInControlledShutdown;
        return new Decision<BrokerRegistrationResponse>([record], response);
    }

    private static RegisterBrokerRecord Registration(ControllerContext context, BrokerRegistrationRequest request, long epoch) =>
        new()
        {
            BrokerId = request.BrokerId,
            IncarnationId = request.IncarnationId,
            BrokerEpoch = epoch,
            EndPoints =
                request.Listeners.ToArray(static listener => new RegisterBrokerRecord.BrokerEndpoint
                {
                    Name = listener.Name,
                    Host = listener.Host,
                    Port = listener.Port,
                    SecurityProtocol = listener.SecurityProtocol,
                }),
            Features =
                request.Features.ToArray(static feature => new RegisterBrokerRecord.BrokerFeature
                {
                    Name = feature.Name,
                    MinSupportedVersion = feature.MinSupportedVersion,
                    MaxSupportedVersion =
                        feature.MaxSupportedVersion,
                }),
            Rack = request.Rack,
            Fenced = true,
            LogDirs = RecordVersions.KeepsDirectories(context.Image.MetadataVersion) ? request.LogDirs : [],
        };

    /// <param name="context">The controller's current state.</param>
    /// <param name="request">The broker's heartbeat.</param>
    /// <param name="mayStop">False until the other brokers have read the records of this broker's controlled shutdown.</param>
    public static Decision<BrokerHeartbeatResponse> Heartbeat(
        ControllerContext context, BrokerHeartbeatRequest request, bool mayStop)
    {
        if (!context.Image.Brokers.TryGetValue(request.BrokerId, out BrokerImage? broker) || broker.Epoch != request.BrokerEpoch)
        {
            return Refuse(ErrorCode.StaleBrokerEpoch);
        }

        bool isCaughtUp = request.CurrentMetadataOffset >= broker.Epoch;
        Uuid[] working = [.. broker.LogDirs.Where(directory => !request.OfflineLogDirs.Contains(directory))];
        bool hasFailures = working.Length < broker.LogDirs.Length;

        // A returning broker must not become leader of replicas in a directory that the same heartbeat reports as failed.
        if (hasFailures)
        {
            context =
                context with
                {
                    Image = context.Image with
                    {
                        Brokers = context.Image.Brokers.SetItem(broker.Id, broker with { LogDirs = [.. working] }),
                    }
                };
        }

        var records = new List<IMessage>();
        bool isFenced = broker.IsFenced;
        bool shouldStop = false;
        if (request.WantShutDown)
        {
            bool isRolledBack = request.CurrentMetadataOffset == MetadataController.AheadOffset;

            // Leadership moves first, while the broker still serves. It keeps serving until the other brokers know the new leaders, and is
            // then fenced at once rather than when its session expires.
            if (!broker.IsFenced && LeadershipChanges.Leads(context, broker.Id))
            {
                if (!broker.IsInControlledShutdown) records.Add(Change(broker, inControlledShutdown: Set));
                records.AddRange(LeadershipChanges.BrokerLeaves(context, broker.Id, isUncleanShutdown: false, isRolledBack));
            }
            else if (broker.IsFenced || mayStop)
            {
                if (!broker.IsFenced) records.AddRange(Fence(context, broker, isRolledBack));
                isFenced = shouldStop = true;
            }
        }
        else if (request.WantFence && !broker.IsFenced)
        {
            records.AddRange(Fence(context, broker));
            isFenced = true;
        }
        else if (!request.WantFence && broker.IsFenced && !broker.IsInControlledShutdown && isCaughtUp)
        {
            // The unfencing record comes last, because an unfenced broker is not examined again. After a partial write the broker retries.
            records.AddRange(LeadershipChanges.BrokerReturns(context, broker.Id));
            records.Add(Change(broker, fenced: Clear));
            isFenced = false;
        }

        if (hasFailures)
        {
            records.AddRange(LeadershipChanges.DirectoriesFail(context, broker.Id, request.OfflineLogDirs));
            records.Add(new BrokerRegistrationChangeRecord { BrokerId = broker.Id, BrokerEpoch = broker.Epoch, LogDirs = working });
        }

        if (request.CordonedLogDirs is { } cordoned && RecordVersions.KeepsCordons(context.Image.MetadataVersion) &&
            (broker.CordonedLogDirs.IsDefault || !broker.CordonedLogDirs.SequenceEqual(cordoned)))
        {
            records.Insert(
                0, new BrokerRegistrationChangeRecord { BrokerId = broker.Id, BrokerEpoch = broker.Epoch, CordonedLogDirs = cordoned });
        }

        return new Decision<BrokerHeartbeatResponse>(
            records, new BrokerHeartbeatResponse { IsCaughtUp = isCaughtUp, IsFenced = isFenced, ShouldShutDown = shouldStop })
        { IsAtomic = false };

        static Decision<BrokerHeartbeatResponse> Refuse(ErrorCode code) =>
            Decision<BrokerHeartbeatResponse>.WithoutRecords(new BrokerHeartbeatResponse { ErrorCode = code });
    }

    /// <summary>
    /// The records that fence a broker. Any prefix can be written alone: the fencing record is last, because a fenced broker is not
    /// examined again.
    /// </summary>
    public static IEnumerable<IMessage> Fence(ControllerContext context, BrokerImage broker, bool isRolledBack = false) =>
        LeadershipChanges.BrokerLeaves(context, broker.Id, isUncleanShutdown: false, isRolledBack).Append(Change(broker, fenced: Set));

    public static Decision<UnregisterBrokerResponse> Unregister(ControllerContext context, UnregisterBrokerRequest request)
    {
        if (!context.Image.Brokers.TryGetValue(request.BrokerId, out BrokerImage? broker))
        {
            return Decision<UnregisterBrokerResponse>.WithoutRecords(new UnregisterBrokerResponse
            {
                ErrorCode = ErrorCode.BrokerIdNotRegistered,
                ErrorMessage = $"Broker ID {request.BrokerId} is not currently registered",
            });
        }

        IMessage[] records =
        [
            .. LeadershipChanges.BrokerLeaves(context, broker.Id, isUncleanShutdown: false),
            new UnregisterBrokerRecord { BrokerId = broker.Id, BrokerEpoch = broker.Epoch },
        ];
        return new Decision<UnregisterBrokerResponse>(records, new UnregisterBrokerResponse { ErrorMessage = null }) { IsAtomic = false };
    }

    public static Decision<ControllerRegistrationResponse> RegisterController(
        ControllerContext context, ControllerRegistrationRequest request)
    {
        if (!RecordVersions.KeepsControllers(context.Image.MetadataVersion))
        {
            return Decision<ControllerRegistrationResponse>.WithoutRecords(
                new ControllerRegistrationResponse { ErrorCode = ErrorCode.UnsupportedVersion });
        }

        var record = new RegisterControllerRecord
        {
            ControllerId = request.ControllerId,
            IncarnationId = request.IncarnationId,
            EndPoints =
                request.Listeners.ToArray(static listener => new RegisterControllerRecord.ControllerEndpoint
                {
                    Name = listener.Name,
                    Host = listener.Host,
                    Port = listener.Port,
                    SecurityProtocol = listener.SecurityProtocol,
                }),
            Features =
                request.Features.ToArray(static feature => new RegisterControllerRecord.ControllerFeature
                {
                    Name = feature.Name,
                    MinSupportedVersion = feature.MinSupportedVersion,
                    MaxSupportedVersion =
                        feature.MaxSupportedVersion,
                }),
        };
        return new Decision<ControllerRegistrationResponse>([record], new ControllerRegistrationResponse { ErrorMessage = null });
    }

    public static Decision<UnregisterControllerResponse> UnregisterController(
        ControllerContext context, UnregisterControllerRequest request, IEnumerable<int> voterIds)
    {
        if (request.ControllerId == context.Settings.NodeId)
        {
            return Refuse(ErrorCode.InvalidRequest, "Controller cannot unregister itself while it is active.");
        }

        if (!RecordVersions.SupportsControllerUnregistration(context.Image.MetadataVersion))
        {
            return Refuse(ErrorCode.UnsupportedVersion, "The current MetadataVersion is too old to support controller unregistration.");
        }

        // Upgrades of features ask only registered controllers what they support.
        if (voterIds.Contains(request.ControllerId))
        {
            return Refuse(
                ErrorCode.InvalidRequest, $"Controller {request.ControllerId} cannot be unregistered, because it is a voter. Remove it "
                + "first with kafka-metadata-quorum.sh remove-controller or, in a static quorum, from controller.quorum.voters.");
        }

        if (!context.Image.Controllers.ContainsKey(request.ControllerId))
        {
            return Refuse(ErrorCode.ControllerIdNotRegistered, $"Controller ID {request.ControllerId} is not currently registered");
        }

        return new Decision<UnregisterControllerResponse>(
            [new UnregisterControllerRecord { ControllerId = request.ControllerId }],
            new UnregisterControllerResponse { ErrorMessage = null });

        static Decision<UnregisterControllerResponse> Refuse(ErrorCode code, string message) =>
            Decision<UnregisterControllerResponse>.WithoutRecords(
                new UnregisterControllerResponse { ErrorCode = code, ErrorMessage = message });
    }

    public static Decision<AllocateProducerIdsResponse> AllocateProducerIds(ControllerContext context, AllocateProducerIdsRequest request)
    {
        if (!context.Image.Brokers.TryGetValue(request.BrokerId, out BrokerImage? broker) || broker.Epoch != request.BrokerEpoch)
        {
            return Decision<AllocateProducerIdsResponse>.WithoutRecords(
                new AllocateProducerIdsResponse { ErrorCode = ErrorCode.StaleBrokerEpoch });
        }

        long first = EpochsAndProducerIds.NextProducerId(context, broker.Id);
        if (first > long.MaxValue - ProducerIdBlockSize)
        {
            return Decision<AllocateProducerIdsResponse>.WithoutRecords(
                new AllocateProducerIdsResponse { ErrorCode = ErrorCode.UnknownServerError });
        }

        return new Decision<AllocateProducerIdsResponse>(
            [new ProducerIdsRecord { BrokerId = broker.Id, BrokerEpoch = broker.Epoch, NextProducerId = first + ProducerIdBlockSize }],
            new AllocateProducerIdsResponse { ProducerIdStart = first, ProducerIdLen = ProducerIdBlockSize });
    }

    private static BrokerRegistrationChangeRecord Change(BrokerImage broker, sbyte fenced = 0, sbyte inControlledShutdown = 0) =>
        new() { BrokerId = broker.Id, BrokerEpoch = broker.Epoch, Fenced = fenced, InControlledShutdown = inControlledShutdown };

    private static bool Supports(BrokerRegistrationRequest request, string feature, short level)
    {
        foreach (BrokerRegistrationRequest.Feature candidate in request.Features)
        {
            if (candidate.Name == feature) return level >= candidate.MinSupportedVersion && level <= candidate.MaxSupportedVersion;
        }

        return false;
    }
}
