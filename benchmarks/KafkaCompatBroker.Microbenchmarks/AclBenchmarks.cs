using System.Net;
using BenchmarkDotNet.Attributes;
using KafkaCompatBroker.Metadata.Policies;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Microbenchmarks;

/// <summary>One decision among 100,000 ACLs, each time for another user and topic, so that little is in the processor's cache.</summary>
[MemoryDiagnoser]
public class AclBenchmarks
{
    private const int Count = 100_000;

    private readonly AclAuthorizer _authorizer = new(new HashSet<string> { "User:admin" }, allowsUnprotected: false);
    private readonly ClientAddress _address = ClientAddress.Of(IPAddress.Loopback);
    private AccessControlEntryRecord[] _acls = [];
    private AclIndex _index = AclIndex.Empty;
    private int _next;

    [Params(100, Count)]
    public int Topics { get; set; }

    [GlobalSetup]
    public void Prepare()
    {
        int[] numbers = [.. Enumerable.Range(0, Count)];
        new Random(1).Shuffle(numbers);
        _acls = [.. numbers.Select(number => new AccessControlEntryRecord
        {
            ResourceType = (sbyte)AclResourceType.Topic,
            ResourceName = $"team{number % 100}.orders-{number % Topics}",
            PatternType = (sbyte)(number % 2 == 0 ? AclPatternType.Literal : AclPatternType.Prefixed),
            Principal = $"User:service-{number / 100}",
            Host = AclNames.Wildcard,
            Operation = (sbyte)AclOperation.Write,
            PermissionType = (sbyte)AclPermission.Allow,
        })];
        _index = _acls.Aggregate(AclIndex.Empty, static (index, acl) => index.Add(acl));
    }

    [Benchmark]
    public bool Decide()
    {
        AccessControlEntryRecord asked = _acls[_next = (_next + 1) % Count];
        return _authorizer.Decide(_index, new(asked.Principal), _address, AclOperation.Write, AclResourceType.Topic, asked.ResourceName)
            .IsAllowed;
    }
}
