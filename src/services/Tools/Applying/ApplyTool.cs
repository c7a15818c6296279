using KafkaCompatBroker.Client;
using KafkaCompatBroker.ClusterFiles;
using KafkaCompatBroker.Copying.Clusters;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Tools.CommandLine;
using KafkaCompatBroker.Tools.Machines;
using KafkaCompatBroker.Tools.Mirrors;
using KafkaCompatBroker.Tools.Setup;
using KafkaCompatBroker.Tools.Subjects;

namespace KafkaCompatBroker.Tools.Applying;

/// <summary>kafka-broker apply: makes topics, permissions, quotas and schemas match files.</summary>
internal sealed class ApplyTool(ToolContext context, GivenOptions given, string[] paths)
{
    private const int DifferencesExitCode = 2;

    // The controller responds before the brokers know of a change.
    private const int SpreadMsMax = 30_000;

    private static readonly Option DryRun = new("dry-run", null, "Only prints the differences. The exit code is 2 if there are any.");
    private static readonly Option Export = new("export", null, "Prints the file for the running cluster, instead of applying one.");
    private static readonly Option FailOnDrift = new("fail-on-drift", null, "Also exits with 2 if drift is reported.");
    private static readonly Option Set = new("set", "NAME=VALUE", "The value of ${NAME} in the files; repeatable.");
    private static readonly Option Values =
        new("values", "FILE", "Such values, one in each line, and cluster.id=ID to refuse any other cluster. --set overrides them.");

    private readonly HashSet<string> _unusedVariables = [];
    private Dictionary<string, string> _variables = [];

    public static CommandGroup Commands { get; } = new(
        "apply",
        new GroupCommand(
            " [FILE...]", "makes the cluster match YAML files, their directories, or - for standard input, and prints the differences",
            [.. RegistryAddress.Options, DryRun, FailOnDrift, Option.Json, Set, Values, RecoveryPlan.Yes, Export], Run));

    private static int Run(ToolContext context, string[] paths, GivenOptions given)
    {
        given.Exclude(Export.Name, DryRun.Name, RecoveryPlan.Yes.Name, FailOnDrift.Name, Option.Json.Name, Set.Name, Values.Name);
        if (given.Has(Option.Json.Name) && !given.Has(DryRun.Name)) throw given.Refuse($"--{Option.Json.Name} needs --{DryRun.Name}");
        if (paths is [] != given.Has(Export.Name)) throw given.Refuse($"Expected either a FILE, or --{Export.Name}");
        if (paths is not []) return new ApplyTool(context, given, paths).Apply();
        using ClusterAccess cluster = CopyOptions.Cluster(context, given);
        ClusterExport export = new(context.Out, what => context.Log("INFO", ShellText.OneLine($"The file omits {what}")));
        export.Write(ClusterState.Read(cluster, null));
        return export.IsComplete ? 0 : 1;
    }

    // The requests for ACLs and users have no trial.
    private static bool MayAlter(ClusterClient client)
    {
        DescribeClusterRequest request = new() { IncludeClusterAuthorizedOperations = true };
        var response = client.Call("describeCluster", request, static each => (each.ErrorCode, each.ErrorMessage));
        return (response.ClusterAuthorizedOperations & (1 << (int)AclOperation.Alter)) != 0;
    }

    private int Apply()
    {
        List<FileError> errors = [];
        ClusterFileSet files = Load(errors);
        ClusterConnection connection = ClusterConnection.Choose(context, given);

        // The errors of the files themselves are shown even if the cluster cannot be reached.
        Print(errors);
        using ClusterAccess cluster = CopyOptions.Cluster(context, "the cluster", connection.Servers, connection.Properties);
        RefuseOtherCluster(cluster.Id);
        ClusterUsers users = new(context, cluster.Admin, ClientFileCheck.LoginIn(connection.Properties)?.Option("username"));
        ClusterState state = ClusterState.Read(cluster, files) with { MayBeOpen = users.MayBeOpen, Caller = users.Caller };
        ApplyPlan plan = new(files, state);
        PlanReport report = plan.Report;
        UserPlan accounts = new(users, report);
        accounts.Compare(files, state, plan.Acls);
        using var registry = files.All.Schemas is [] ? null : RegistryAddress.Find(context, given, connection).Transport;
        SchemaPlan? schemas = registry is null ? null : new(registry, files.All.Schemas);
        if (schemas is not null) Compare(schemas, report);
        if (report.Errors is []) Validate(cluster, plan, state);
        Print(report.Errors);
        if (errors is not [] || report.Errors is not []) throw new ToolFailure("Nothing was changed.");

        NoteLimits(files, report);
        if (given.Has(Option.Json.Name)) JsonOutput.Write(context.Out, report.ToJson());
        else report.Lines().ToList().ForEach(line => context.Say(ShellText.OneLine(line)));
        if (report.Changes is not [])
        {
            if (given.Has(DryRun.Name)) return DifferencesExitCode;
            Confirm(cluster, report);
            Change(cluster, plan, schemas, () => accounts.Deleted.ForEach(users.RemoveAccount));
            if (!plan.Acls.MayLockOutCaller) WaitForBrokers(cluster, files);
            context.Say(ShellText.OneLine($"The cluster now matches {string.Join(", ", paths)}."));
        }

        return report.Drift is not [] && given.Has(FailOnDrift.Name) ? DifferencesExitCode : 0;
    }

    private ClusterFileSet Load(List<FileError> errors)
    {
        if (given.Value(Values.Name) is { } file) _variables = ValuesFile.Parse(file, InputFile.ReadText(file));
        foreach (string assignment in given.Values(Set.Name))
        {
            if (assignment.Split('=', 2) is not [var name, var value]) throw given.Refuse($"--{Set.Name} takes {Set.Value}");
            _variables[name] = value;
        }

        _unusedVariables.UnionWith(_variables.Keys.Where(name => !ValuesFile.IsClusterId(name, _variables[name])));
        try
        {
            return ClusterFileSet.Load(paths, ValueOf, errors, () => context.Input);
        }
        catch (IOException problem)
        {
            throw new ToolFailure($"{ShellText.OneLine(problem.Message)}\nNothing was changed.");
        }

        string? ValueOf(string name)
        {
            _unusedVariables.Remove(name);
            return _variables.GetValueOrDefault(name);
        }
    }

    private void RefuseOtherCluster(string id)
    {
        if (_variables.FirstOrDefault(each => ValuesFile.IsClusterId(each.Key, each.Value) && each.Value != id).Key is not { } name) return;
        throw new ToolFailure(ShellText.OneLine(
            $"These values are for another cluster: they have {name}={_variables[name]}, but this one's ID is {id}. Nothing was changed."));
    }

    private void NoteLimits(ClusterFileSet files, PlanReport report)
    {
        if (_variables.Count == 0 && given.Value(Values.Name) is { } file) report.Notes.Add($"{file} has no values, so defaults are used.");
        report.Notes.AddRange(_unusedVariables.Select(static name => $"No file uses the variable {name}."));
        report.Notes.AddRange(
            files.SkippedLinks.Select(static link => $"{link} is a link, and has files that were not read. To apply them, name them."));
        if (files.IsWhole || !(given.Has(FailOnDrift.Name) || files is { Teams: [], Platform: [] })) return;
        report.Notes.Add("Only what the applied files name or own was compared. To compare the whole cluster, apply a directory with "
            + "kafka-owners.yaml and all files that it names.");
    }

    private void Compare(SchemaPlan schemas, PlanReport report)
    {
        schemas.CompareAsync(context.Stop).GetAwaiter().GetResult();
        report.Errors.AddRange(schemas.Errors);
        report.Changes.AddRange(schemas.Changes);
        report.Drift.AddRange(schemas.Drift);
    }

    // The cluster validates only for a user who may make the change, which a dry run does not need.
    private void Validate(ClusterAccess cluster, ApplyPlan plan, ClusterState state)
    {
        bool isDryRun = given.Has(DryRun.Name);
        ILookup<bool, FileError> isUnchecked =
            new PlanRequests(cluster.Admin, isTrial: true).Send(plan).ToLookup(refusal => refusal.IsDenial && isDryRun);
        plan.Report.Errors.AddRange(isUnchecked[false]);
        HashSet<Place> denied = [.. isUnchecked[true].Select(static denial => denial.Place)];
        plan.Report.NotValidated.AddRange(
            from place in plan.Limited.Select(static each => each.Quotas.Place).Intersect(denied)
            select $"{place}, because the cluster checks a quota only for a user who may set it.");
        if (denied.Count > 0 || (isDryRun && plan.Topics.Deleted is not []))
        {
            new LocalTrial(cluster, plan.Report).Check(plan.Topics, state, denied);
        }
    }

    private void Confirm(ClusterAccess cluster, PlanReport report)
    {
        if (report.Changes.Exists(static change => change.Kind == "user") && !MayAlter(cluster.Admin))
        {
            throw new ToolFailure("Changing permissions needs ALTER on the cluster. Nothing was changed.");
        }

        if (report.Changes.TrueForAll(static change => change.Risk is null) || given.Has(RecoveryPlan.Yes.Name)) return;
        if (!paths.Contains(ClusterFileSet.StandardInput) && context.Agrees("Make these changes, including those marked with !?")) return;
        throw new ToolFailure("Nothing was changed. In a script, give --yes.");
    }

    private void Change(ClusterAccess cluster, ApplyPlan plan, SchemaPlan? schemas, Action deleteUsers)
    {
        Require(new PlanRequests(cluster.Admin, isTrial: false).Send(plan));
        cluster.Settings.Apply(new(IsRemoval: false, [.. plan.Acls.Edit.Added, .. plan.Acls.Edit.Placeholders]));
        cluster.Settings.Apply(new(IsRemoval: true, [.. plan.Acls.Removed.Except(plan.Acls.RemovedFromCaller)]));
        deleteUsers();

        // These may still be refused, and must not hold up a revocation. What cannot be undone comes last.
        try
        {
            schemas?.ApplyAsync(context.Stop).GetAwaiter().GetResult();
        }
        catch (IOException problem)
        {
            throw Unfinished($"The registry: {problem.Message}\n");
        }

        Require(new PlanRequests(cluster.Admin, isTrial: false).Delete(plan.Topics));
        cluster.Settings.Apply(new(IsRemoval: true, plan.Acls.RemovedFromCaller));

        void Require(List<FileError> refusals)
        {
            Print(refusals);
            if (refusals is not []) throw Unfinished("");
        }

        static ToolFailure Unfinished(string cause) =>
            new($"{cause}Only some of the changes were made. Run this again when the cause is fixed.");
    }

    private void WaitForBrokers(ClusterAccess cluster, ClusterFileSet files)
    {
        string? left = null;
        if (context.Poll(Matches, SpreadMsMax)) return;
        throw new ToolFailure(ShellText.OneLine($"The changes were accepted, but the cluster still differs: {left}"));

        bool Matches()
        {
            PlanReport rest = new ApplyPlan(files, ClusterState.Read(cluster, files)).Report;
            return (left = rest.Errors.FirstOrDefault()?.Text ?? rest.Changes.FirstOrDefault()?.ToString()) is null;
        }
    }

    private void Print(List<FileError> errors)
    {
        foreach (string line in FileError.Lines(errors)) context.Error.WriteLine(ShellText.OneLine(line));
    }
}
