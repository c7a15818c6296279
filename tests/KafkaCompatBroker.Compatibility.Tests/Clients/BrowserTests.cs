using KafkaCompatBroker.Compatibility.Tests.Fixtures;

namespace KafkaCompatBroker.Compatibility.Tests.Clients;

/// <summary>The console in Chromium; the steps are in tests/console.</summary>
public sealed class BrowserTests
{
    [BrowserFact]
    public Task A_visitor_logs_in_and_works_with_every_page() => PlayAsync("tour", ports: 3);

    [BrowserFact]
    public Task Records_are_decoded_searched_and_sent_with_their_schemas() => PlayAsync("records", ports: 7);

    [BrowserFact]
    public Task Sending_changes_only_what_was_edited() => PlayAsync("sending", ports: 4);

    [BrowserFact]
    public Task Dead_letters_are_searched_exported_and_replayed() => PlayAsync("dead-letters", ports: 3);

    [BrowserFact]
    public Task A_group_shows_why_it_lags() => PlayAsync("lag", ports: 3);

    [BrowserFact]
    public Task What_is_not_known_is_not_shown_as_zero_or_as_fine() => PlayAsync("unknown", ports: 3);

    [BrowserFact]
    public Task A_topic_is_replayed_and_emptied_while_leaders_change() => PlayAsync("failover", ports: 9);

    [BrowserFact]
    public Task The_busiest_client_of_three_brokers_comes_first() => PlayAsync("clients", ports: 9);

    [BrowserFact]
    public Task The_overview_leads_to_a_lagging_group_and_warns_while_its_node_hangs() => PlayAsync("trouble", ports: 3);

    [BrowserFact]
    public Task A_search_means_the_same_in_every_zone_and_its_export_keeps_every_byte() => PlayAsync("exact", ports: 3);

    [BrowserFact]
    public Task An_action_does_what_it_showed_and_says_what_it_did() => PlayAsync("actions", ports: 4);

    [BrowserFact]
    public Task A_refresh_never_turns_a_control_into_another() => PlayAsync("focus", ports: 4);

    [BrowserFact]
    public Task Nothing_is_deleted_that_was_not_asked_about_and_shown() => PlayAsync("deleting", ports: 3);

    [BrowserFact]
    public Task Figures_are_marked_while_a_node_is_down() => PlayAsync("outage", ports: 9);

    [BrowserFact]
    public Task Every_link_opens_for_a_limited_user_and_on_a_phone() => PlayAsync("pages", ports: 4);

    [BrowserFact]
    public Task A_first_acl_is_confirmed_and_a_last_one_leaves_its_topic_closed() => PlayAsync("acls", ports: 3);

    [BrowserFact]
    public Task An_operator_balances_and_maintains_nodes() => PlayAsync("nodes", ports: 9);

    [BrowserFact]
    public Task A_tiered_topic_shows_its_remote_size_and_its_remote_records() => PlayAsync("tiered", ports: 3);

    [BrowserFact]
    public Task A_user_signs_on_once_and_stays_for_as_long_as_the_issuer_allows() => PlayAsync("sign-on", ports: 7);

    [BrowserFact]
    public Task One_login_serves_the_tools_and_the_registry() => PlayAsync("login", ports: 6);

    [BrowserFact]
    public Task Every_service_decides_alike_about_groups() => PlayAsync("groups", ports: 17);

    // The timeout is long because the sign-on waits a minute for tokens to expire, and a busy machine slows every other step.
    private static async Task PlayAsync(string scenario, int ports) => (await CommandResult.RunAsync(
        "bash", ["tests/console/run", scenario, .. Enumerable.Range(0, ports).Select(static _ => $"{Ports.Next()}")],
        environment: new Dictionary<string, string>
        {
            ["BROKER_HOME"] = Path.GetFullPath(Requirements.BrokerHome),
            ["KAFKA_HOME"] = Requirements.NoKafkaTools is null ? Requirements.KafkaHome! : "",
        },
        workingDirectory: Requirements.RepositoryRoot, minutesMax: 6)).Succeeded();
}

internal sealed class BrowserFactAttribute : FactAttribute
{
    public BrowserFactAttribute() =>
        Skip = Requirements.OnPath("chromium") ? ClientPrograms.NoKafkaJs ?? Requirements.NoBrokerExecutable : "chromium is not installed";
}
