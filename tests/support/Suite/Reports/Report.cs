namespace KafkaCompatBroker.Suite.Reports;

/// <summary>The tables of a run, with a column for each target.</summary>
internal sealed class Report(IReadOnlyList<TargetResults> targets)
{
    private const string ResultsHeading = "\n## Results\n";
    private const int DetailLength = 300;
    private const int ExamplesMax = 4;

    private IEnumerable<Result> AllResults => targets.SelectMany(target => target.Results);

    private IEnumerable<string> Names => targets.Select(target => target.Name);

    /// <summary>The part of the manual's page that the suite keeps.</summary>
    public static string Introduction(string page) => page.Split(ResultsHeading)[0] + ResultsHeading;

    public string Text() =>
        Join([Apis(), Features(), Clients(), NotExercised(), Failures(), Differences(), Totals()], table => table.Text());

    public string Markdown() => "`tests/compatibility --page` has written everything below.\n\n"
        + Join([Totals(), Failures(), Differences(), Features(), Clients(), Apis(), NotExercised()], table => table.Markdown());

    private static string Join(Table[] tables, Func<Table, string> render) =>
        string.Join('\n', tables.Select(render).Where(text => text.Length > 0));

    private static string Word(Outcome outcome) => outcome switch
    {
        Outcome.Passed => "passed",
        Outcome.RefusalPassed => "refusal only",
        Outcome.Failed => "FAILED",
        Outcome.Skipped => "not exercised",
        _ => "not offered",
    };

    private static string ByOutcome(IEnumerable<Result> results, Func<IGrouping<Outcome, Result>, string> describe) =>
        string.Join(", ", results.GroupBy(result => result.Outcome).OrderBy(group => group.Key).Select(describe).DefaultIfEmpty("-"));

    private static string Counts(IEnumerable<Result> results) => ByOutcome(results, group => $"{group.Count()} {Word(group.Key)}");

    private static string Versions(IEnumerable<Result> results) =>
        ByOutcome(results, group => $"{Ranges([.. group.Select(result => (int)result.Subject!.Value.Version).Order()])} {Word(group.Key)}");

    // Consecutive versions have the same distance from their index.
    private static string Ranges(int[] versions) => string.Join(' ', versions.Index()
        .GroupBy(entry => entry.Item - entry.Index, entry => entry.Item)
        .Select(run => run.Count() == 1 ? $"v{run.First()}" : $"v{run.First()}-{run.Last()}"));

    private static string Shorten(string detail) =>
        detail.ReplaceLineEndings(" ") is var line && line.Length > DetailLength ? line[..DetailLength] + "..." : line;

    private static IEnumerable<string[]> Differing(Dictionary<string, string> first, Dictionary<string, string> second) =>
        from key in first.Keys.Union(second.Keys).Order(StringComparer.Ordinal)
        where first.GetValueOrDefault(key) != second.GetValueOrDefault(key)
        select new[] { key, first.GetValueOrDefault(key, "absent"), second.GetValueOrDefault(key, "absent") };

    private Table Totals() =>
        new("Total", ["Target", "Checks"], [.. targets.Select(target => new[] { target.Name, Counts(target.Results) })]);

    private Table Apis() => new("By API version", ["Key", "API", .. Names],
    [
        .. from api in AllResults.Select(result => result.Subject?.Api).OfType<ApiKey>().Distinct().Order()
           let cells = targets.Select(target => Versions(target.Results.Where(result => result.Subject?.Api == api)))
           select (string[])[$"{(int)api}", $"{api}", .. cells],
    ]);

    private Table Features() => Counted("By feature", "Feature", result => result.Feature);

    private Table Clients() => Counted("By client", "Client", result => result.Client ?? "The suite's own requests");

    private Table Counted(string title, string column, Func<Result, string> key) => new(title, [column, .. Names],
    [
        .. from name in AllResults.Select(key).Distinct().Order(StringComparer.OrdinalIgnoreCase)
           select (string[])[name, .. targets.Select(target => Counts(target.Results.Where(result => key(result) == name)))],
    ]);

    private Table NotExercised() => new("Not exercised", ["Target", "Count", "Reason", "Checks"],
    [
        .. from target in targets
           from reason in target.Results.Where(result => result.Outcome == Outcome.Skipped).GroupBy(result => result.Detail)
           let names =
               reason.Select(result => result.Subject?.Api.ToString() ?? result.Client ?? result.Feature).Distinct().Order().ToList()
           let examples = string.Join(", ", names.Take(ExamplesMax)) + (names.Count > ExamplesMax ? ", and more" : "")
           orderby reason.Key
           select new[] { target.Name, $"{reason.Count()}", Shorten(reason.Key), examples },
    ]);

    private Table Failures() => new("Failed", ["Target", "Check", "Reason"],
    [
        .. from target in targets
           from result in target.Results.OrderBy(result => result.Title, StringComparer.Ordinal)
           where result.Outcome == Outcome.Failed
           select new[] { target.Name, result.Title, Shorten(result.Detail) },
    ]);

    private Table Differences()
    {
        if (targets is not [var first, var second]) return new("", [], []);
        (Dictionary<string, string> firsts, Dictionary<string, string> seconds) = (first.Outcomes(), second.Outcomes());
        IEnumerable<string[]> observed =
            from result in first.Results
            join other in second.Results on result.Title equals other.Title
            where result.HasPassed && other.HasPassed
            from row in Differing(result.Observed.ToDictionary(), other.Observed.ToDictionary())
            select row;
        return new("Differences", ["What", first.Name, second.Name],
        [
            .. Differing(firsts, seconds).Where(row => firsts.ContainsKey(row[0]) && seconds.ContainsKey(row[0])),
            .. Differing(first.Advertised(), second.Advertised()),
            .. observed.OrderBy(row => row[0], StringComparer.Ordinal),
        ])
        {
            WhenEmpty = "None in the checks that both have run, the advertised versions, the feature levels or the defaults of a topic.",
        };
    }
}
