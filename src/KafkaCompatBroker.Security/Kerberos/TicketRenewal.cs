using System.ComponentModel;
using System.Diagnostics;
using KafkaCompatBroker.Security.OAuth;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Security.Kerberos;

/// <summary>
/// Keeps the ticket in a cache alive by <c>kinit -R</c>, as Kafka does. That cannot wait for the next log-in: a ticket that has expired is
/// not renewed.
/// </summary>
internal sealed class TicketRenewal
{
    private const string Mechanism = SaslMechanisms.Kerberos;
    private const int PauseMsMin = 1_000;

    private readonly JaasModule _module;
    private readonly Action<string> _failed;
    private readonly string _command;
    private readonly double _share;
    private string? _lastProblem;

    /// <summary>The command is that of the properties file: who may change dynamic ones may not run programs by that.</summary>
    /// <exception cref="BrokerConfigException">A property cannot be read.</exception>
    public TicketRenewal(ListenerProperties properties, JaasModule module, TimeProvider time, Action<string> failed)
    {
        (_module, _failed) = (module, failed);
        _command = properties.OfFile.Text("sasl.kerberos.kinit.cmd", Mechanism) ?? "";
        _share = properties.Fraction("sasl.kerberos.ticket.renew.window.factor", Mechanism)
            + (properties.Fraction("sasl.kerberos.ticket.renew.jitter", Mechanism) * Random.Shared.NextDouble());
        _ = RunAsync(new(this), DueInMs(), properties.Number("sasl.kerberos.min.time.before.relogin", Mechanism), time);
    }

    /// <exception cref="IOException">The cache has no ticket that is good.</exception>
    public GssCredential OpenTickets() => GssCredential.OfClient(_module.Option("principal"), _module.Option("ticketCache"), keytab: null);

    // Held weakly: it ends with the node or the client whose ticket it is.
    private static async Task RunAsync(WeakReference<TicketRenewal> owner, double firstMs, long pauseMs, TimeProvider time)
    {
        for (double waitMs = firstMs; ;)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(Math.Clamp(waitMs, PauseMsMin, int.MaxValue)), time).ConfigureAwait(false);
            if (Renew() is not { } renewed) return;
            waitMs = Math.Max(pauseMs, await renewed.ConfigureAwait(false));
        }

        Task<double>? Renew() => owner.TryGetTarget(out TicketRenewal? renewal) ? renewal.RenewAsync() : null;
    }

    private async Task<double> RenewAsync()
    {
        string? problem = await RunCommandAsync().ConfigureAwait(false);
        if (problem is not null && problem != _lastProblem) _failed($"The Kerberos ticket is not renewed by {_command} -R: {problem}");
        _lastProblem = problem;
        return DueInMs();
    }

    private async Task<string?> RunCommandAsync()
    {
        ProcessStartInfo start = new(_command, "-R") { RedirectStandardError = true };
        if (_module.Option("ticketCache") is { } cache) start.Environment["KRB5CCNAME"] = cache;
        try
        {
            using Process kinit = Process.Start(start)!;
            string said = await kinit.StandardError.ReadToEndAsync().ConfigureAwait(false);
            await kinit.WaitForExitAsync().ConfigureAwait(false);
            return kinit.ExitCode == 0 ? null : $"exit code {kinit.ExitCode} {said}".Trim();
        }
        catch (Exception cause) when (cause is Win32Exception or InvalidOperationException)
        {
            return cause.Message;
        }
    }

    private double DueInMs()
    {
        try
        {
            using GssCredential tickets = OpenTickets();
            return tickets.Lifetime.TotalMilliseconds * _share;
        }
        catch (IOException)
        {
            // The next log-in says so; somebody may run kinit meanwhile.
            return 0;
        }
    }
}
