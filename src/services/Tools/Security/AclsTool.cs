using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools.Security;

/// <summary>kafka-acls.sh: lists, adds and removes ACLs.</summary>
internal static class AclsTool
{
    private static readonly string[] Permissions = ["allow", "deny"];
    private static readonly string[] Actions = ["list", "add", "remove"];

    public static readonly OptionTable Options = new(
        "This tool helps to manage acls on kafka.",
        Option.Server with { Help = "The servers to connect to, as host:port,host:port." },
        new("bootstrap-controller", "CONTROLLERS", "Controllers to connect to instead."),
        new("command-config", "[FILE]", "Properties of the client, such as security.protocol."),
        new("add", null, "Adds ACLs."),
        new("remove", null, "Removes ACLs."),
        new("list", null, "Lists ACLs, of the given resources or all."),
        new("topic", "TOPIC", "A topic; '*' is all."),
        new("group", "GROUP", "A group; '*' is all."),
        new("cluster", null, "The cluster itself."),
        new("transactional-id", "ID", "A transactional id; '*' is all."),
        new("delegation-token", "TOKEN", "A delegation token; '*' is all."),
        new("user-principal", "PRINCIPAL", "A user as a resource, for CreateTokens and DescribeTokens."),
        new("resource-pattern-type", "TYPE", "literal (unless given) or prefixed; to list and remove also any or match."),
        new("operation", "OPERATION",
            "Read, Write, Create, Delete, Alter, Describe, ClusterAction, DescribeConfigs, AlterConfigs, IdempotentWrite, "
            + "CreateTokens, DescribeTokens, TwoPhaseCommit, or All, which is the default; may be repeated."),
        new("allow-principal", "PRINCIPAL", "The principal to allow, as User:name; User:'*' is everybody; may be repeated."),
        new("deny-principal", "PRINCIPAL", "The principal to deny; deny overrides allow."),
        new("allow-host", "HOST", "The host that those are allowed from; all hosts unless given."),
        new("deny-host", "HOST", "The host that those are denied from."),
        new("principal", "[PRINCIPAL]", "With --list: only the ACLs of this principal."),
        new("producer", null, "What a producer needs: Write, Describe and Create on the topic."),
        new("consumer", null, "What a consumer needs: Read and Describe on the topic, Read on the group."),
        new("idempotent", null, "With --producer: IdempotentWrite on the cluster."),
        new("force", null, "Asks no question."));

    public static int Run(ToolContext context, string[] arguments)
    {
        GivenOptions given = Options.Parse(arguments);
        Check(context, given);
        if (!given.Has("list")) RequirePrincipals(given);
        try
        {
            AclSelection selection = AclSelection.Read(given);
            string? change = given.Has("list") ? null : given.Has("add") ? "add ACLs" : "remove ACLs";
            using ClusterClient client = ToolConnection.Connect(context, given, change);
            if (given.Has("list")) List(context, client, given, selection);
            else if (given.Has("add")) Add(context, client, selection);
            else Remove(context, client, given, selection);
            return 0;
        }
        catch (Exception problem) when (ToolFailure.Covers(problem) || problem is UsageException { IsAboutValue: true })
        {
            context.Out.WriteLine($"Error while executing ACL command: {KafkaErrors.WithName(problem)}");
            return 1;
        }
    }

    private static void Check(ToolContext context, GivenOptions given)
    {
        if (given.Has("bootstrap-server") && given.Has("bootstrap-controller"))
        {
            throw given.Refuse("Only one of --bootstrap-server or --bootstrap-controller must be specified");
        }

        if (ToolConnection.LacksServer(context, given))
        {
            throw given.Refuse("One of --bootstrap-server or --bootstrap-controller must be specified");
        }

        if (Actions.Count(given.Has) != 1)
        {
            throw given.Refuse("Command must include exactly one action: --list, --add, --remove. ");
        }

        given.Exclude("list", "producer", "consumer", "allow-host", "allow-principal", "deny-host", "deny-principal");
        given.Exclude("producer", "operation", "deny-principal", "deny-host");
        given.Exclude("consumer", "operation", "deny-principal", "deny-host");
        if (given.Has("principal") && !given.Has("list")) throw given.Refuse("The --principal option is only available if --list is set");
        if (given.Has("producer") && !given.Has("topic")) throw given.Refuse("With --producer you must specify a --topic");
        if (given.Has("idempotent") && !given.Has("producer"))
        {
            throw given.Refuse("The --idempotent option is only available if --producer is set");
        }

        bool hasMore = !given.Has("producer") && (given.Has("cluster") || given.Has("transactional-id"));
        if (given.Has("consumer") && (!given.Has("topic") || !given.Has("group") || hasMore))
        {
            throw given.Refuse(
                "With --consumer you must specify a --topic and a --group and no --cluster or --transactional-id option should be "
                    + "specified.");
        }
    }

    /// <summary>Apache Kafka drops these options without a principal, and then removes every ACL or allows every host.</summary>
    private static void RequirePrincipals(GivenOptions given)
    {
        bool hasPrincipal = given.Has("allow-principal") || given.Has("deny-principal");
        if (given.Has("add") && !hasPrincipal) return;
        foreach (string side in Permissions.Where(side => given.Has($"{side}-host") && !given.Has($"{side}-principal")))
        {
            throw given.Refuse($"The --{side}-host option is only available if --{side}-principal is set");
        }

        bool isNarrowed = given.Has("producer") || given.Has("consumer")
            || given.Values("operation").Any(static name => !name.Trim().Equals("All", StringComparison.OrdinalIgnoreCase));
        if (isNarrowed && !hasPrincipal)
        {
            throw given.Refuse(
                "--operation, --producer and --consumer need --allow-principal or --deny-principal. "
                + "Leave them out to remove all ACLs of the resource.");
        }
    }

    private static void List(ToolContext context, ClusterClient client, GivenOptions given, AclSelection selection)
    {
        List<(AclResource Resource, AclLine[] Lines)> found = [];
        foreach (AclResource filter in selection.Resources.DefaultIfEmpty(new(AclResourceType.Any, null, AclPatternType.Any)))
        {
            found = [.. found.UnionBy(Find(client, filter), static acls => acls.Resource)];
        }

        if (!given.Has("principal"))
        {
            Print(found);
            return;
        }

        foreach (string principal in given.Values("principal").Select(static text => $"{PrincipalName.Read(text)}"))
        {
            context.Out.WriteLine($"ACLs for principal `{principal}`");
            Print(found.Select(acls => (acls.Resource, acls.Lines.Where(line => line.Principal == principal).ToArray()))
                .Where(static acls => acls.Item2.Length > 0));
        }

        void Print(IEnumerable<(AclResource Resource, AclLine[] Lines)> all)
        {
            foreach ((AclResource resource, AclLine[] lines) in all)
            {
                string entries = string.Join('\n', lines.Select(line => $"\t{context.Printable($"{line}")}"));
                context.Out.WriteLine($"Current ACLs for resource `{context.Printable($"{resource}")}`:\n{entries}\n");
            }
        }
    }

    private static void Add(ToolContext context, ClusterClient client, AclSelection selection)
    {
        foreach ((AclResource resource, AclLine[] lines) in selection.Lines)
        {
            HashSet<AclLine> present = [.. Find(client, resource).SelectMany(static acls => acls.Lines)];
            foreach (AclLine line in lines.Where(present.Contains))
            {
                context.Out.WriteLine($"Acl (pattern={resource}, entry={line}) already exists.");
            }

            AclLine[] fresh = [.. lines.Where(line => !present.Contains(line))];
            if (fresh.Length == 0) continue;
            context.Out.WriteLine(
                $"Adding ACLs for resource `{resource}`: \n {string.Join('\n', fresh.Select(static line => $"\t{line}"))}\n");
            client.Call("createAcls", AclRequests.Create(fresh.Select(line => line.On(resource))), ResponseErrors.First);
        }
    }

    private static void Remove(ToolContext context, ClusterClient client, GivenOptions given, AclSelection selection)
    {
        foreach ((AclResource resource, AclLine[] lines) in selection.Lines)
        {
            string question = lines.Length == 0 ? $"Are you sure you want to delete all ACLs for resource filter `{resource}`? (y/n)"
                : $"Are you sure you want to remove ACLs: \n {string.Join('\n', lines.Select(static line => $"\t{line}"))}\n "
                    + $"from resource filter `{resource}`? (y/n)";
            if (!given.Has("force"))
            {
                string reply = context.Ask(question)
                    ?? throw new ToolFailure("Standard input ended before the confirmation. --force removes ACLs without one.");
                if (!"y".Equals(reply, StringComparison.OrdinalIgnoreCase)) continue;
            }

            AclFilter[] filters = lines.Length == 0 ? [resource.Filter] : lines.ToArray(line => line.Narrow(resource.Filter));
            client.Call("deleteAcls", AclRequests.Delete(filters), ResponseErrors.First);
        }
    }

    private static IEnumerable<(AclResource Resource, AclLine[] Lines)> Find(ClusterClient client, AclResource filter) =>
        from acl in AclRequests.Read(client.Call("describeAcls", AclRequests.Describe(filter.Filter), ResponseErrors.First))
        group AclLine.Of(acl) by new AclResource(acl.ResourceType, acl.ResourceName, acl.PatternType) into lines
        select (lines.Key, lines.ToArray());
}
