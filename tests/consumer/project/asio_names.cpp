// Calls a function of Asio that the libraries have compiled, with or without BOOST_ASIO_NO_DEPRECATED.
#include <boost/asio/io_context.hpp>
#include <boost/asio/ssl/context.hpp>
#include <boost/version.hpp>

int main() {
#if !defined(BOOST_ASIO_NO_DEPRECATED) && BOOST_VERSION < 108700  // which has removed the name
  boost::asio::io_context loop;
  const boost::asio::io_context::work deprecated_guard(loop);
#endif
  boost::asio::ssl::context context(boost::asio::ssl::context::tls_client);
  boost::system::error_code error;
  context.load_verify_file("/nonexistent/authority.pem", error);
  return error ? 0 : 1;
}
