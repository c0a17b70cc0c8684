/** Leads from the console's address with a trailing slash to the one without, and keeps the view. */
location.replace("../console" + location.search + location.hash);
