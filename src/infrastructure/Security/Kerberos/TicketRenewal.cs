using System.ComponentModel;
using System.Diagnostics;
using KafkaCompatBroker.Security.OAuth;
using KafkaCompatBroker.Security.Sasl;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Security.Kerberos;

/// <summary>
/// Renews the ticket in a cache with <c>kinit -R</c>, as Kafka does. Renewal cannot wait for the next authentication, because an expired
/// ticket cannot be renewed.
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

    /// <summary>
    /// The command comes from the static properties only: permission to alter dynamic configs must not allow running programs.
    /// </summary>
    /// <exception cref="BrokerConfigException">A property cannot be read.</exception>
    public TicketRenewal(ListenerProperties properties, JaasModule module, TimeProvider time, Action<string> failed)
    {
        _module = module;
        _failed = failed;
        _command = properties.OfFile.Text("sasl.kerberos.kinit.cmd", Mechanism) ?? "";
        _share = properties.Fraction("sasl.kerberos.ticket.renew.window.factor", Mechanism)
            + (properties.Fraction("sasl.kerberos.ticket.renew.jitter", Mechanism) * Random.Shared.NextDouble());
        RunAsync(new(this), DueInMs(), properties.Number("sasl.kerberos.min.time.before.relogin", Mechanism), time)
            .StopNodeOnFailure();
    }

    /// <exception cref="IOException">The cache has no valid ticket.</exception>
    public GssCredential OpenTickets() => GssCredential.OfClient(_module.Option("principal"), _module.Option("ticketCache"), keytab: null);

    // The owner is referenced weakly, so the loop ends with the node or client that owns the ticket.
    private static async Task RunAsync(WeakReference<TicketRenewal> owner, double firstMs, long pauseMs, TimeProvider time)
    {
        const string Work = "renewal of the Kerberos ticket";
        RetriedWork retries = new(Work);
        for (double waitMs = firstMs; ;)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(Math.Clamp(waitMs, PauseMsMin, int.MaxValue)), time).WithoutHostPool();
            if (Renew() is not { } renewed) return;
            try
            {
                waitMs = Math.Max(pauseMs, await renewed.WithoutHostPool());
                retries.Reset();
            }
            catch (Exception cause)
            {
                Supervisor.Current.Log(Work, cause);
                waitMs = Math.Max(pauseMs, retries.Failed(cause).TotalMilliseconds);
            }
        }

        Task<double>? Renew() => owner.TryGetTarget(out TicketRenewal? renewal) ? renewal.RenewAsync() : null;
    }

    private async Task<double> RenewAsync()
    {
        string? problem = await RunCommandAsync().WithoutHostPool();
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
            string said = await kinit.StandardError.ReadToEndAsync().WithoutHostPool();
            await kinit.WaitForExitAsync().WithoutHostPool();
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
            // The next authentication reports this; the operator may run kinit in the meantime.
            return 0;
        }
    }
}
