using System.Globalization;
using KafkaCompatBroker.ClusterFiles;

namespace KafkaCompatBroker.Tools.Applying;

/// <summary>The differences between files and the brokers' metadata. In a change, a value of null removes the quota.</summary>
internal sealed class ApplyPlan
{
    public ApplyPlan(ClusterFileSet files, ClusterState state)
    {
        Topics = new(Report);
        Topics.Compare(files, state);
        Acls = new(files, state, Report);
        if (state.AreAclsDenied) Report.NotValidated.Add("Who else may use these topics, because the user may not read the ACLs.");
        foreach (WantedQuotas quotas in files.All.Quotas) Compare(quotas, state.Quotas.GetValueOrDefault(quotas.Entity, []));
        if (files.IsWhole) FindRemainingDrift(files, state);
    }

    public PlanReport Report { get; } = new();

    public TopicPlan Topics { get; }

    public AclPlan Acls { get; }

    public List<(WantedQuotas Quotas, (string Name, double? Value)[] Changes)> Limited { get; } = [];

    private static string Text(double? value) => value?.ToString(CultureInfo.InvariantCulture) ?? "none";

    private void FindRemainingDrift(ClusterFileSet files, ClusterState state)
    {
        Report.Drift.AddRange(
            from entity in state.Quotas.Keys.Except(files.All.Quotas.Select(static quotas => quotas.Entity))
                .OrderBy(ClusterFile.Describe, StringComparer.Ordinal)
            let values = state.Quotas[entity].Select(static each => $"{each.Key} {Text(each.Value)}").Order(StringComparer.Ordinal)
            select $"No file lists the quota of {ClusterFile.Describe(entity)}: {string.Join(", ", values)}");

        // The check must not pass for what it has not seen.
        NoteUnseen(state.AreTopicsHidden, "describe all topics");
        NoteUnseen(state.AreAclsDenied, "read the ACLs");
        NoteUnseen(state.AreQuotasDenied, "read the quotas");

        void NoteUnseen(bool isDenied, string action)
        {
            if (!isDenied) return;
            Report.Drift.Add($"There may be more, because the user may not {action}. user grant --plan allows that, unless it is denied.");
        }
    }

    private void Compare(WantedQuotas wanted, Dictionary<string, double> existing)
    {
        (string Name, double? Value)[] changes =
        [
            .. from name in wanted.Values.Keys.Union(existing.Keys)
               let value = Of(wanted.Values, name)
               where value != Of(existing, name)
               select (name, value),
        ];
        if (changes is not []) Limited.Add((wanted, changes));
        foreach ((string name, double? value) in changes)
        {
            string detail = $"{name} {Text(Of(existing, name))} -> {Text(value)}";
            Report.Changes.Add(new('~', "quota", ClusterFile.Describe(wanted.Entity), detail));
        }

        static double? Of(Dictionary<string, double> values, string name) => values.TryGetValue(name, out double value) ? value : null;
    }
}
