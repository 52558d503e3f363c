//! The HTTP/1.1 client. Every call that the program makes over HTTP uses it: to an edge, a
//! published log, a webhook, a health listener, or the service behind a console. The callers set
//! their own deadlines, and decide what to repeat.

use std::io;

use bytes::Bytes;
use http_body_util::{BodyExt, Full, Limited};
use hyper::body::Incoming;
use hyper::client::conn::http1::{SendRequest, handshake};
use hyper::{Request, Response};
use hyper_util::rt::TokioIo;
use rustls_pki_types::ServerName;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;

use crate::dial;

/// A connection that carries one call at a time. It closes when it has been dropped and its last
/// answer has ended.
pub struct HttpConnection {
    sender: SendRequest<Full<Bytes>>,
}

impl HttpConnection {
    /// Connects to `host:port`, through TLS if there is a connector.
    ///
    /// # Errors
    /// When the host cannot be reached, or its certificate is refused.
    pub async fn open(address: &str, tls: Option<&TlsConnector>) -> io::Result<Self> {
        match tls {
            Some(tls) => Self::over(connect_tls(address, tls).await?).await,
            None => Self::over(dial(address).await?).await,
        }
    }

    /// Uses a stream that is already connected.
    ///
    /// # Errors
    /// When HTTP cannot be started on the stream.
    pub async fn over<Stream>(stream: Stream) -> io::Result<Self>
    where
        Stream: AsyncRead + AsyncWrite + Unpin + Send + 'static,
    {
        Self::until(stream, std::future::pending()).await
    }

    /// Uses a stream that is already connected, and closes it as soon as `end` completes.
    ///
    /// # Errors
    /// When HTTP cannot be started on the stream.
    pub async fn until<Stream>(
        stream: Stream,
        end: impl Future<Output = ()> + Send + 'static,
    ) -> io::Result<Self>
    where
        Stream: AsyncRead + AsyncWrite + Unpin + Send + 'static,
    {
        let (sender, connection) = handshake(TokioIo::new(stream))
            .await
            .map_err(io::Error::other)?;
        tokio::spawn(async move {
            tokio::select! {
                ended = connection => {
                    if let Err(error) = ended {
                        tracing::debug!(%error, "HTTP connection ended");
                    }
                }
                () = end => {}
            }
        });
        Ok(Self { sender })
    }

    /// Waits until a connection that was used before can take another call.
    ///
    /// # Errors
    /// When the connection has closed.
    pub async fn ready(&mut self) -> hyper::Result<()> {
        self.sender.ready().await
    }

    /// Sends a request, and returns when the head of the answer has arrived.
    ///
    /// # Errors
    /// When there is no answer. The request was not sent if the error `is_canceled`.
    pub async fn send(&mut self, request: Request<Bytes>) -> hyper::Result<Response<Incoming>> {
        self.sender.send_request(request.map(Full::new)).await
    }
}

/// Connects to `host:port`, and completes a TLS handshake for that host.
///
/// # Errors
/// When the host cannot be reached, or its certificate is refused.
pub async fn connect_tls(address: &str, tls: &TlsConnector) -> io::Result<TlsStream<TcpStream>> {
    let host = address.rsplit_once(':').map_or(address, |(host, _)| host);
    let name =
        ServerName::try_from(host.trim_matches(['[', ']']).to_owned()).map_err(io::Error::other)?;
    tls.connect(name, dial(address).await?).await
}

/// Reads the whole body of an answer.
///
/// # Errors
/// When the body breaks off, or is longer than `limit` bytes.
pub async fn read_body(body: Incoming, limit: usize) -> io::Result<Bytes> {
    let body = Limited::new(body, limit).collect().await.map_err(|error| {
        if error.is::<http_body_util::LengthLimitError>() {
            io::Error::new(io::ErrorKind::FileTooLarge, error)
        } else {
            io::Error::other(error)
        }
    });
    Ok(body?.to_bytes())
}
