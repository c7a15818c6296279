namespace KafkaCompatBroker.Registry;

/// <summary>Confluent's values of <c>error_code</c>. Those with five digits begin with their HTTP status.</summary>
public enum RegistryError
{
    BadRequest = 400,
    Unauthorized = 401,
    NotFound = 404,
    MethodNotAllowed = 405,
    IncompatibleSchema = 409,
    UnsupportedMediaType = 415,
    InvalidConfig = 422,
    Unavailable = 503,
    Forbidden = 40301,
    SubjectNotFound = 40401,
    VersionNotFound = 40402,
    SchemaNotFound = 40403,
    SubjectSoftDeleted = 40404,
    SubjectNotSoftDeleted = 40405,
    VersionSoftDeleted = 40406,
    VersionNotSoftDeleted = 40407,
    SubjectConfigNotFound = 40408,
    SubjectModeNotFound = 40409,
    InvalidSchema = 42201,
    InvalidVersion = 42202,
    InvalidCompatibilityLevel = 42203,
    InvalidMode = 42204,
    OperationNotPermitted = 42205,
    ReferenceExists = 42206,
    IdDoesNotMatch = 42207,
    InvalidSubject = 42208,
    SchemaTooLarge = 42209,
    StoreError = 50001,
    OperationTimeout = 50002,
    UnknownLeader = 50004,
}

/// <summary>The registry refuses a request. The message is sent to the client.</summary>
public sealed class RegistryException(RegistryError error, string message) : Exception(message)
{
    public RegistryError Error => error;

    /// <summary>A timeout is a 503, after which clients try again or try their next URL.</summary>
    public int Status => error == RegistryError.OperationTimeout ? 503 : (int)error is >= 1000 and var code ? code / 100 : (int)error;
}
