using KafkaCompatBroker.Http;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.RegistryClient;

namespace KafkaCompatBroker.WebConsole.Subjects;

/// <summary>The Schema Registry of the node that serves the console.</summary>
internal interface IOwnRegistry
{
    /// <summary>Has all rights. It fills the cache of parsed schemas, which all users share.</summary>
    IRegistryTransport Unrestricted { get; }

    /// <summary>Sends requests that the registry authorizes and audits as those of a user, from the address of the browser.</summary>
    IRegistryTransport For(Principal user, HttpRequest origin);
}
