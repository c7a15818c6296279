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
    private readonly ListenerWork _work;
    private readonly string _command;
    private readonly double _share;

    /// <summary>
    /// The command comes from the static properties only: permission to alter dynamic configs must not allow running programs.
    /// </summary>
    /// <exception cref="BrokerConfigException">A property cannot be read.</exception>
    public TicketRenewal(ListenerProperties properties, JaasModule module, TimeProvider time, Action<string> failed)
    {
        _module = module;
        _work = new("renewal of the Kerberos ticket", properties, ListenerProperties.SaslNameParts, failed);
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
        for (double waitMs = firstMs; ;)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(Math.Clamp(waitMs, PauseMsMin, int.MaxValue)), time).WithoutHostPool();
            if (Renew() is not { } renewed) return;
            waitMs = Math.Max(pauseMs, await renewed.WithoutHostPool());
        }

        Task<double>? Renew() => owner.TryGetTarget(out TicketRenewal? renewal) ? renewal.RenewAsync() : null;
    }

    // Returns when the next attempt is due.
    private async Task<double> RenewAsync()
    {
        string warning = $"The Kerberos ticket is not renewed by {_command} -R";
        try
        {
            if (await RunCommandAsync().WithoutHostPool() is not { } problem)
            {
                _work.Succeeded();
                return DueInMs();
            }

            _work.Failed("kinit -R fails", $"{warning}: {problem}");
        }
        catch (Exception cause)
        {
            _work.Failed(cause.GetType().Name, $"{warning}: {cause}", FailureTraits.Unexpected);
        }

        return 0;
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
